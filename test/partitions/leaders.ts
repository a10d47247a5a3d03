// Two elections that every client joins once, one with a callback and one with a service.
import { setTimeout as sleep } from "node:timers/promises";
import type { Lease } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import type { Caller } from "./caller.ts";
import type { Choices } from "./choices.ts";
import { now } from "./journal.ts";

const CALLBACK = "leader-callback";
const SERVICE = "leader-service";

const rejoined = (name: string): string => `${name} (rejoined)`;

/** Recovery waits for a new term in each election, by a process that has led before. */
export const ELECTIONS: string[] = [CALLBACK, SERVICE].map(rejoined);

const PLANNED_FAILURE = new Error("The leader's work failed on purpose.");

function onError(error: unknown): void {
  if (error !== PLANNED_FAILURE) throw error;
}

/** Runs until the process is killed. */
export async function runLeaders(caller: Caller, { between, chance, pick }: Choices, ttl: number): Promise<void> {
  const joinedAt = now();
  const lastTermEndedAt = new Map<string, number>();

  /** Works until `untilStopped` resolves, and then needs up to half of the time that the manual allows to stop. */
  async function serve(lease: Lease, untilStopped: Promise<void>): Promise<void> {
    const { name } = lease;
    if (lastTermEndedAt.has(name)) void caller.reportProgress([rejoined(name)]);

    await caller.serveTerm(lease, lastTermEndedAt.get(name) ?? joinedAt, async () => {
      await untilStopped;
      await sleep(between(0, ttl / 16));
    });
    lastTermEndedAt.set(name, now());
  }

  /** A process's first term is short, so that it soon rejoins. */
  function termLength({ name }: Lease): number {
    return between(100, lastTermEndedAt.has(name) ? pick([1000, ttl]) : 500);
  }

  async function callback(lease: Lease): Promise<void> {
    const untilStopped = sleep(termLength(lease), undefined, { signal: lease.signal }).catch(() => {});
    await serve(lease, untilStopped);

    if (chance(1 / 2)) throw PLANNED_FAILURE;
    // Like any release, this one rejects if an outage outlasts the lease.
    await lease.release().catch(() => {});
  }

  // The service ignores the signal and steps down while it is working, so only `stop` prevents an overlap.
  let stopWork: (() => void) | undefined;
  let work: Promise<void> | undefined;
  let stepDown: NodeJS.Timeout | undefined;
  const service = {
    start(lease: Lease): void {
      stepDown = setTimeout(() => lease.release(), termLength(lease));
      work = serve(lease, new Promise((resolve) => (stopWork = resolve)));
    },
    async stop(): Promise<void> {
      clearTimeout(stepDown);
      stopWork?.();
      await work;
    },
  };

  const polling = () => ({ pollInterval: pick([undefined, 1000]) });
  await Promise.all([
    caller.campaign(CALLBACK, (locks) => lead(locks, CALLBACK, { ...polling(), onError }, callback)),
    caller.campaign(SERVICE, (locks) => lead(locks, SERVICE, polling(), service)),
  ]);
}
