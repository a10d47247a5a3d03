// The elections that every backend and runtime must pass. This imports only types, so it also runs on the built package.
import type { Lease, Locks, LocksOptions } from "../../src/index.ts";
import type { LeaderService, lead } from "../../src/leader.ts";

export interface ElectionSetup {
  lead: typeof lead;
  /** Creates the locks of one candidate, which the election closes. */
  open(options: LocksOptions): Locks | Promise<Locks>;
  /** @default "election" */
  name?: string;
}

/** How the candidates pass their work to `lead`. */
type Form = "callback" | "service";

type Histories = Record<Form, string[]>;

const EXPECTED_HISTORY: string[] = [
  "first leads with a larger fencing token",
  "second waits",
  "first has stopped: resigned",
  "second leads with a larger fencing token",
  "second has stopped: LOST",
  "second leads with a larger fencing token",
  "second has stopped: CLOSED",
  "the lock is free",
];

/** What `runElections` resolves to if all goes well. */
export const EXPECTED_HISTORIES: Histories = { callback: EXPECTED_HISTORY, service: EXPECTED_HISTORY };

/** Several of a standby's attempts fit into this, so it would notice an early release. */
const TIME_TO_STOP = 200;
const POLL_INTERVAL = "50ms";
const STEP_TIMEOUT = 45_000;

const OPTIONS: LocksOptions = { retry: { min: 10, max: 40 }, commandTimeout: 30_000 };

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Runs two elections concurrently: one of callbacks, and one of services whose standby has a `pollInterval`. */
export async function runElections(setup: ElectionSetup): Promise<Histories> {
  const [callback, service] = await Promise.all([runElection(setup, "callback"), runElection(setup, "service")]);
  return { callback, service };
}

/**
 * Lets the first of two candidates lead and resign, then forces the release of the second one's lock, and finally closes
 * its locks. Resolves to what happened.
 */
async function runElection(setup: ElectionSetup, form: Form): Promise<string[]> {
  const { lead, open } = setup;
  const name = `${setup.name ?? "election"}:${form}`;
  const history: string[] = [];
  let lastFence = 0;

  function workOf(candidate: string): LeaderService | ((lease: Lease) => Promise<void>) {
    let signal: Lease["signal"];

    function start(lease: Lease): void {
      history.push(`${candidate} leads with a ${lease.fence > lastFence ? "larger" : "stale"} fencing token`);
      lastFence = lease.fence;
      signal = lease.signal;
    }

    async function stop(): Promise<void> {
      await sleep(TIME_TO_STOP);
      history.push(`${candidate} has stopped: ${signal.reason.code ?? signal.reason}`);
    }

    if (form === "service") return { start, stop };
    return async (lease) => {
      start(lease);
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      await stop();
    };
  }

  async function untilEntry(entry: string, count = 1): Promise<void> {
    const deadline = Date.now() + STEP_TIMEOUT;
    while (history.filter((each) => each.startsWith(entry)).length < count) {
      if (Date.now() > deadline) throw new Error(`Timed out waiting for "${entry}" after: ${history.join("; ")}`);
      await sleep(10);
    }
  }

  function recordFirstWait({ type }: { type: string }): void {
    if (history.includes("second waits")) return;
    if (type === "waiting") history.push("second waits");
  }

  function recordFailure(error: unknown): void {
    history.push(`lead() rejected with ${error}`);
  }

  // The first TTL outlasts the test, so only a release can hand over. The second sets how soon a loss is noticed.
  const first = await open({ ...OPTIONS, ttl: "10m" });
  const second = await open({ ...OPTIONS, ttl: "6s", onEvent: recordFirstWait });
  try {
    const resignation = new AbortController();
    const options = { signal: resignation.signal };
    const firstLeft = lead(first, name, options, workOf("first")).catch(recordFailure);
    await untilEntry("first leads");

    const pollInterval = form === "service" ? POLL_INTERVAL : undefined;
    const secondLeft = lead(second, name, { pollInterval }, workOf("second")).catch(recordFailure);
    await untilEntry("second waits");

    resignation.abort("resigned");
    await untilEntry("second leads");
    await firstLeft;

    await first.forceRelease(name);
    await untilEntry("second leads", 2);

    await second.close({ grace: STEP_TIMEOUT });
    await secondLeft;

    const { held } = await first.query(name);
    return [...history, held ? "the lock is held" : "the lock is free"];
  } finally {
    await Promise.all([first.close(), second.close()]);
  }
}
