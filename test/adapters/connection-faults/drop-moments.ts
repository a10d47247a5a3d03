// A connection drops between a call and its write. Whether a client copes can depend on the phase of the event loop.
import { once } from "node:events";
import { setImmediate as nextImmediate, setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { Locks } from "../../../src/index.ts";
import type { TcpProxy } from "../../support/network/tcp-proxy.ts";
import { outcome } from "../../support/outcome.ts";
import { type Cell, openPatient, POOL_SIZE } from "./cell.ts";
import { acceptClientInfo } from "./client-info.ts";
import { uniquePrefix } from "./fixture.ts";

type Step = () => void;

type Moment =
  | "just before the drop"
  | "just after the drop"
  | "in the next timers phase"
  | "in the next poll phase"
  | "in the next check phase"
  | "in the poll phase after that";

/** The proxy runs in this process, so the client sees a drop when the event loop next polls its sockets. */
const MOMENTS: Record<Moment, (call: Step, drop: Step) => unknown> = {
  "just before the drop": (call, drop) => {
    call();
    drop();
  },
  "just after the drop": (call, drop) => {
    drop();
    call();
  },
  "in the next timers phase": async (call, drop) => {
    drop();
    await sleepWithoutPolling();
    call();
  },
  "in the next poll phase": async (call, drop) => {
    drop();
    await waitForPoll();
    call();
  },
  "in the next check phase": async (call, drop) => {
    drop();
    await nextImmediate();
    call();
  },
  "in the poll phase after that": async (call, drop) => {
    drop();
    await nextImmediate();
    await waitForPoll();
    call();
  },
};

export interface Trial {
  /** The proxy's method that drops the connections. */
  drop: "reset" | "cut";
  /** When the call for the held lock starts. */
  moment: Moment;
  otherCall: "none" | "in flight" | "at the same time" | "in the next turn";
}

/** A client behind a proxy, and another caller that holds the lock "held". */
export interface Contest {
  locks: Locks;
  proxy: TcpProxy;
  holder: Locks;
}

const ALL_TRIALS: Trial[] = (["reset", "cut"] as const).flatMap((drop) =>
  (Object.keys(MOMENTS) as Moment[]).flatMap((moment) =>
    (["none", "in flight", "at the same time", "in the next turn"] as const).map((otherCall) => ({
      drop,
      moment,
      otherCall,
    })),
  ),
);

/** The trial of a short run. It catches a client that writes its queue to a socket that has just been reset. */
const WORST_TRIAL: Trial = { drop: "reset", moment: "just before the drop", otherCall: "none" };

/** Blocks until the timer is due, so that it fires before the event loop next polls. */
function sleepWithoutPolling(): Promise<void> {
  const slept = sleep(1);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
  return slept;
}

/** Node.js delivers a message in the poll phase. */
async function waitForPoll(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage("");
  await once(port1, "message");
  port1.close();
}

/** Rejects if the held lock is granted, or if the client does not work afterward. */
async function runTrial({ locks, proxy, holder }: Contest, trial: Trial): Promise<void> {
  const { drop, moment, otherCall } = trial;
  const calls: Promise<unknown>[] = [];
  const granted: string[] = [];
  const tryLock = (name: string) =>
    calls.push(outcome(locks.request(name, { skipIfHeld: true }, () => granted.push(name))));
  const tryFreeLock = () => tryLock(crypto.randomUUID());
  function startCalls(): void {
    tryLock("held");
    if (otherCall === "at the same time") tryFreeLock();
  }

  if (otherCall === "in flight") tryFreeLock();
  await nextImmediate();
  await MOMENTS[moment](startCalls, proxy[drop]);
  await nextImmediate();
  if (otherCall === "in the next turn") tryFreeLock();

  // A mix-up only grants the held lock if the response for a free one is next to it.
  for (let round = 0; round < 3; round++) {
    await sleep(20);
    tryLock("held");
    tryFreeLock();
  }
  const isHeld = async ({ name }: { name: string }) => (await holder.query(name)).held;
  const recovery = await outcome(locks.request(crypto.randomUUID(), { wait: "30s" }, isHeld));
  await Promise.all(calls);

  const description = JSON.stringify(trial);
  expect(granted, `The lock has a second holder after ${description}`).not.toContain("held");
  expect(recovery, `The client did not recover from ${description}`).toEqual({ value: true });
}

export async function callBesideDrop(cell: Cell): Promise<void> {
  const { server, scale } = cell;
  const prefix = uniquePrefix();
  await using rival = await openPatient(cell, server.url, POOL_SIZE, prefix);
  await using fixture = await openPatient(cell, server.url, POOL_SIZE, prefix);
  const { locks, proxy } = fixture;
  acceptClientInfo(proxy);
  await rival.locks.acquire("held", { ttl: "10m", wait: "1m" });

  const trials = scale.isLong ? ALL_TRIALS : [WORST_TRIAL];
  for (const trial of trials) {
    await fixture.warm(POOL_SIZE);
    await runTrial({ locks, proxy, holder: rival.locks }, trial);
  }
}
