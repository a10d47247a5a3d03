// The faults that every client goes through.
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { assert, expect } from "vitest";
import { isLockError } from "../../../src/index.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { until } from "../../support/until.ts";
import { type Cell, CROWD, fillPool, openPatient, openTimed, POOL_SIZE } from "./cell.ts";
import { callBesideDrop } from "./drop-moments.ts";
import { type FaultName, ignore, type Refusal, SECRET, type Server } from "./entries.ts";
import { type Fixture, times } from "./fixture.ts";
import { cronBlip, cronSilent, outageDuringWait } from "./max-outage.ts";

interface Fault {
  title: string;
  run(cell: Cell): Promise<void>;
}

/** The most calls that this pool is given at once. Any more would queue, and rightly fail after 4 s on a busy machine. */
const MAX_CONCURRENT_CALLS = 8 * POOL_SIZE;
/** A lone call meets every dead connection itself, while concurrent calls race with the resends of the others. */
const CALLS_AFTER_RESET = [1, POOL_SIZE, MAX_CONCURRENT_CALLS];
const STALLED_CALLS = 3;
/** How long delayed requests get to reach the server, in milliseconds. A slower one is missed, but fails no test. */
const SETTLE = 1500;
/** How many ended calls a client may still have had in flight. It does not grow with the traffic. */
const MAX_REPLAYED_CALLS = 10;
/** Enough for one release that includes the source of its script. */
const MAX_BYTES_PER_CALL = 5000;

async function silent(cell: Cell): Promise<void> {
  await using fixture = await openTimed(cell);
  await fillPool(fixture, cell.server);

  const ttl = Math.max(cell.scale.ttl, 3 * (cell.client.fixedTimeout ?? 0));
  const lease = await fixture.locks.acquire("job", { ttl, renew: true, wait: "1m" });
  fixture.proxy.forget();
  await fixture.renewal(lease);
}

async function stall(cell: Cell): Promise<void> {
  const { ttl, wait, stall } = cell.scale;
  await using fixture = await openTimed(cell);
  const { locks, proxy } = fixture;
  await fixture.warm(POOL_SIZE);
  const lease = await locks.acquire("job", { ttl, renew: true, wait: "1m" });
  // The worst time is just before a renewal.
  await sleep(0.3 * ttl);
  proxy.blackhole(true);
  const renewed = fixture.renewal(lease);
  // With this TTL, a lock that is left behind cannot expire unnoticed.
  const call = (index: number) => failsWith("BACKEND", locks.acquire(`late:${index}`, { wait, ttl: "10m" }));
  const stalled = Promise.all([times(STALLED_CALLS, call), sleep(stall)]).finally(() => proxy.blackhole(false));
  await Promise.all([renewed, stalled]);

  await sleep(SETTLE);
  const patient = locks.withOptions({ commandTimeout: "30s" });
  const isHeld = async (index: number) => (await patient.query(`late:${index}`)).held;
  const areReleased = () =>
    times(STALLED_CALLS, isHeld).then(
      (held) => !held.includes(true),
      () => false,
    );
  await until(areReleased, "the locks of the stalled calls were not released", 60_000);
  expect(lease.held).toBe(true);
}

/**
 * Starts calls at even intervals. Each interval begins with the previous call, because separate timers would all fire
 * together after a pause, before the client has noticed that its connection is gone.
 */
function spreadOver<T>(duration: number, calls: number, call: (index: number) => Promise<T>): Promise<T[]> {
  let due = Promise.resolve();
  return times(calls, (index) => {
    if (index > 0) due = due.then(() => sleep(duration / calls));
    return due.then(() => call(index));
  });
}

async function outage(cell: Cell): Promise<void> {
  const { wait, outage } = cell.scale;
  const { phases, callsPerPhase, ttl } = outage;
  await using fixture = await openTimed(cell);
  const { locks, proxy } = fixture;
  const traffic = (phase: string, duration: number) =>
    spreadOver(duration, callsPerPhase, async (index) => {
      const name = `${phase}:${index}.`;
      await failsWith("BACKEND", locks.acquire(name, { wait, ttl }));
      return name;
    });
  await fixture.warm(POOL_SIZE);
  await proxy.refuse();
  const ended = await traffic("early", phases[0]);
  await traffic("late", phases[1]);
  // Turso's drivers send one statement at a time, so on a busy machine the earlier ones may not have failed yet.
  if (cell.server.isHttp) await until(async () => !ended.some(fixture.isPending), "ended calls did not fail", 90_000);

  const recorded = fixture.record();
  await proxy.listen();
  await locks.request("recovered", { wait: "1m", commandTimeout: "30s" }, ignore);
  await sleep(SETTLE);
  const bytes = recorded();
  // The MySQL adapter sends names in hexadecimal.
  const wasSent = (name: string) => bytes.includes(name) || bytes.includes(Buffer.from(name).toString("hex"));
  expect(wasSent("recovered")).toBe(true);
  // Whatever is sent for a call that has long ended was kept in memory until now.
  expect(ended.filter(wasSent).length, "ended calls that were replayed").toBeLessThanOrEqual(MAX_REPLAYED_CALLS);
  expect(bytes.length / (2 * callsPerPhase), "bytes for each failed call").toBeLessThanOrEqual(MAX_BYTES_PER_CALL);
}

async function lateStart(cell: Cell): Promise<void> {
  await using fixture = await openTimed(cell, { startsDown: true });
  const { locks, proxy } = fixture;
  await failsWith("BACKEND", locks.acquire("early", { wait: cell.scale.lateStart }));

  await proxy.listen();

  expect(await locks.request("job", { wait: "1m", commandTimeout: "30s" }, () => "done")).toBe("done");
}

async function reset(cell: Cell, poolSize?: number): Promise<void> {
  await using fixture = await openPatient(cell, cell.server.url, poolSize);
  const { locks, proxy } = fixture;
  const attempt = (index: number) => locks.request(`job:${index}`, { ifAvailable: true }, (lease) => lease?.held);

  for (const calls of CALLS_AFTER_RESET) {
    await fixture.warm(CROWD);
    const { accepted } = proxy;
    proxy.resetOnUse();
    expect(await times(calls, attempt)).toEqual(Array(calls).fill(true));
    expect(proxy.accepted).toBeGreaterThan(accepted);
  }
}

async function endsWait({ locks }: Fixture, { advice, isRedis }: Server, refusal: Refusal): Promise<void> {
  const retried = new AbortController();
  function retry(): number {
    retried.abort();
    return 0;
  }
  // The TTL limits how long the cleanup delays the end of the test, but also how long a login may take.
  const options = { wait: Infinity, ttl: "15s", retry, signal: retried.signal };
  const { error, value } = await outcome(locks.acquire("job", options));
  if (retried.signal.aborted) {
    const { error: reason } = await outcome(locks.withOptions({ commandTimeout: "1s" }).query("job"));
    throw new Error(`The call kept waiting: ${reason}`);
  }
  assert(isLockError(error, "BACKEND"), inspect(error ?? value));
  expect(error.message).toMatch(advice[refusal] as RegExp);
  expect(error.message).not.toMatch(isRedis ? /Redis is running/ : /Redis/);
  expect(inspect(error, { depth: 9, showHidden: true })).not.toContain(SECRET);
}

async function wrongPassword(cell: Cell): Promise<void> {
  const url = Object.assign(new URL(cell.server.url), { password: `wrong-${SECRET}` });
  await using fixture = await openPatient(cell, url.href, POOL_SIZE);
  await endsWait(fixture, cell.server, "wrongPassword");
}

async function missingPrivilege(cell: Cell): Promise<void> {
  await using fixture = await openPatient(cell, cell.server.restrictedUrl as string, POOL_SIZE);
  await endsWait(fixture, cell.server, "missingPrivilege");
}

async function closedClient(cell: Cell): Promise<void> {
  await using fixture = await openPatient(cell, cell.server.url, POOL_SIZE);
  await fixture.warm(1);
  await fixture.closeClient();
  await endsWait(fixture, cell.server, "closedClient");
}

export const FAULTS: Record<FaultName, Fault> = {
  silent: { title: "a holder keeps its lock when the open connections go silent", run: silent },
  outage: { title: "calls that fail during an outage are not replayed, and locks work again", run: outage },
  lateStart: { title: "locks work once a backend that was down at startup is running", run: lateStart },
  stall: { title: "a holder keeps its lock through a stall, and failed calls leave no lock", run: stall },
  reset: {
    title: "single attempts succeed after all idle connections were reset",
    run: (cell) => reset(cell, POOL_SIZE),
  },
  resetDefaultPool: { title: "single attempts succeed after a pool of the default size was reset", run: reset },
  callBesideDrop: {
    title: "a call that starts as its connection drops is not granted a held lock",
    run: callBesideDrop,
  },
  cronBlip: { title: "a cron job runs exactly once after connections were refused", run: cronBlip },
  cronSilent: { title: "a cron job runs after the open connections have gone silent", run: cronSilent },
  outageDuringWait: { title: "maxOutage ends the wait for a holder when the backend goes down", run: outageDuringWait },
  wrongPassword: { title: "a wrong password ends the wait with advice", run: wrongPassword },
  missingPrivilege: { title: "a missing privilege ends the wait with advice", run: missingPrivilege },
  closedClient: { title: "a closed client ends the wait with advice", run: closedClient },
};
