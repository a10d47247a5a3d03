// The rule: by the time a call returns, it has reported every failure that it has stopped waiting for, once.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { locked } from "../../../src/decorators.ts";
import { createLocks, type LockEvent, type Locks, type LocksOptions } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { quorum } from "../../../src/quorum.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { failsWith } from "../../support/outcome.ts";
import { DOWN, LOADING } from "../../support/virtual/faults-and-timing.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { virtualQueue } from "../../support/virtual/queue.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment, type Wire, wire } from "../../support/virtual/wire.ts";

const TTL = 300_000;
const COMMAND_TIMEOUT = 5000;

interface Row {
  /** The locks that the call has to release. @default ["a"] */
  names?: string[];
  /** @default 1 */
  servers?: number;
  /** Whether the adapter lacks `getMany`, so that a call acquires its names one by one. */
  isOneByOne?: boolean;
  call(locks: Locks, rival: Locks): Promise<unknown>;
}

const work = (): string => "done";

const CALLS: Record<string, Row> = {
  request: { call: (locks) => locks.request("a", work) },
  "request that throws": { call: (locks) => locks.request("a", () => Promise.reject(new Error("bug"))).catch(work) },
  "request with an unawaited release()": {
    call: (locks) => locks.request("a", (lease) => void lease.release().catch(work)),
  },
  "request with waitUntil": { call: (locks) => locks.request("a", { waitUntil() {} }, work) },
  wrap: { call: (locks) => locks.wrap(work, { name: "a" })() },
  disposal: { call: async (locks) => (await locks.acquire("a"))[Symbol.asyncDispose]() },
  "@locked": { call: (locks) => locked({ locks, name: "a" })(async () => work(), { kind: "method" } as never)() },
  "Web Locks": { call: (locks) => lockManager(locks).request("a", work) },
  respond: { call: async (locks) => (await respond(locks, "a", () => new Response("body"))).text() },
  singleFlight: { call: (locks) => singleFlight(locks, "a", { keep: "1m" }, work) },
  lead: {
    call(locks) {
      const stop = new AbortController();
      return lead(locks, "a", { signal: stop.signal }, () => stop.abort());
    },
  },
  "a permit": { call: (locks) => locks.request("a", { limit: 3 }, work) },
  "a multi-key lock": { names: ["a", "b"], call: (locks) => locks.request(["a", "b"], work) },
  "a multi-key call that skips": {
    isOneByOne: true,
    async call(locks, rival) {
      await rival.acquire("b");
      await locks.request(["a", "b"], { skipIfHeld: true }, work);
    },
  },
  "a quorum": { servers: 3, call: (locks) => locks.request("a", work) },
};

interface Column {
  /** What happens to the nth release that a server gets. */
  treat(nth: number): Treatment;
  cause: RegExp;
  connection?: "single" | "pool";
}

const OUTAGES: Record<string, Column> = {
  "refuses connections": { treat: () => DOWN, cause: /ECONNREFUSED/ },
  "is loading after a restart": { treat: (nth) => (nth === 1 ? DOWN : LOADING), cause: /LOADING/ },
  "is silent": { treat: () => BLACK_HOLE, cause: /did not respond/ },
  "is silent on a single connection": { treat: () => BLACK_HOLE, cause: /did not respond/, connection: "single" },
  "is silent behind a pool": { treat: () => BLACK_HOLE, cause: /did not respond/, connection: "pool" },
};

/** Starts the call on a backend that fails every release for `outageLasts` milliseconds. */
async function runInOutage(row: Row, { treat, connection }: Column, outageLasts: number) {
  const { call, servers = 1, isOneByOne } = row;
  const clock = virtualClock();
  const outageEndsAt = clock.monotonic() + outageLasts;
  const stores = Array.from({ length: servers }, () => memory({ clock }));
  const networks = stores.map((store) => {
    const network = wire(store, clock, ({ command, nth, at }) =>
      command.includes("release") && at < outageEndsAt ? treat(nth) : undefined,
    );
    if (isOneByOne) delete network.getMany;
    return Object.assign(network, { connection });
  });

  const events: LockEvent[] = [];
  const options: LocksOptions = { clock, ttl: TTL, onEvent: (event) => void events.push(event) };
  const locks = createLocks(servers === 1 ? networks[0]! : quorum(networks, { maxTtl: 0 }), options);
  const rival = createLocks(stores[0]!, { clock, ttl: TTL });

  // A script may exit on the line after the call.
  const eventsAtReturn = await clock.runUntilSettled(call(locks, rival).then(() => [...events]));
  await clock.advance(2 * TTL);
  return { eventsAtReturn, events };
}

const failuresIn = (events: LockEvent[]): LockEvent[] => events.filter(({ type }) => type === "failed");

const endingsOf = (events: LockEvent[], name: string): string[] =>
  events.flatMap((event) => (event.name === name && event.type !== "acquired" ? event.type : []));

describe.each(Object.entries(CALLS))("%s", (_, row) => {
  const { names = ["a"] } = row;

  test.for(Object.entries(OUTAGES))("reports once, before it returns, that the backend %s", async ([, outage]) => {
    const { eventsAtReturn, events } = await runInOutage(row, outage, Infinity);

    const failures = failuresIn(eventsAtReturn);
    expect(failures.map(({ name }) => name).sort()).toEqual(names);
    for (const { during, error, retrying, repeated } of failures) {
      expect({ during, retrying, repeated }).toEqual({ during: "release", retrying: undefined, repeated: undefined });
      expect(error).toMatchObject({ code: "BACKEND", message: expect.stringMatching(outage.cause) });
    }
    expect(failuresIn(events)).toEqual(failures);
  });

  test("still releases the lock if the backend returns later", async () => {
    const { events } = await runInOutage(row, OUTAGES["refuses connections"]!, 8000);

    for (const name of names) expect(endingsOf(events, name)).toEqual(["failed", "released"]);
  });

  test("waits out a short outage, and reports nothing", async () => {
    const { eventsAtReturn, events } = await runInOutage(row, OUTAGES["refuses connections"]!, 1000);

    for (const name of names) expect(endingsOf(eventsAtReturn, name)).toEqual(["released"]);
    expect(failuresIn(events)).toEqual([]);
  });
});

test("a retry that is still unanswered does not hide the refusal before it", async () => {
  const outage = { treat: (nth: number) => (nth === 1 ? DOWN : BLACK_HOLE), cause: /ECONNREFUSED/ };

  const { eventsAtReturn } = await runInOutage(CALLS.request!, outage, Infinity);

  expect(failuresIn(eventsAtReturn).map(({ error }) => error?.message)).toEqual([expect.stringMatching(outage.cause)]);
});

test("a direct release() only reports its failure when it rejects", async () => {
  const { clock, locks, network, events } = virtualLocks({ ttl: TTL });
  const lease = await locks.acquire("a");
  network.treat = () => DOWN;

  const released = failsWith("BACKEND", lease.release());
  await clock.advance(10 * COMMAND_TIMEOUT);
  expect(failuresIn(events)).toEqual([]);

  const error = await clock.runUntilSettled(released);
  expect(failuresIn(events)).toMatchObject([{ error }]);
});

describe.each([
  ["without waitUntil", undefined],
  ["with waitUntil", () => {}],
])("%s, a call waits for a release that was refused", (_, waitUntil) => {
  function refuseFirstRelease() {
    const fixture = virtualLocks({ waitUntil });
    fixture.network.treat = ({ command, nth }) => (command === "release" && nth === 1 ? DOWN : undefined);
    return fixture;
  }

  test("so the caller's next run is not skipped", async () => {
    const { clock, locks, store } = refuseFirstRelease();
    const runTwice = async () => [await locks.request("a", work), await locks.request("a", { skipIfHeld: true }, work)];

    expect(await clock.runUntilSettled(runTwice())).toEqual(["done", "done"]);
    expect(lockKeys(store)).toEqual([]);
  });

  test("so it notices a takeover", async () => {
    const { clock, locks, rival } = refuseFirstRelease();

    const call = locks.request("a", () => rival.forceRelease("a"));

    expect(await clock.runUntilSettled(failsWith("LOST", call))).toMatchObject({ reason: "taken" });
  });
});

test("a direct release() retries until the lock expires, whatever maxOutage is", async () => {
  const { clock, locks, network } = virtualLocks({ maxOutage: "2s" });
  const lease = await locks.acquire("a");
  const began = clock.monotonic();
  network.treat = () => DOWN;

  await clock.runUntilSettled(failsWith("BACKEND", lease.release()));

  expect(clock.monotonic() - began).toBeGreaterThan(29_000);
});

// A release that has not succeeded after one commandTimeout continues after its call has returned.

describe.each([
  ["30s", "hangs", BLACK_HOLE],
  ["30s", "refuses connections", DOWN],
  ["24h", "hangs", BLACK_HOLE],
  ["24h", "refuses connections", DOWN],
])("with a TTL of %s, if Redis %s during the release", (ttl, _, treatment) => {
  async function requestIntoOutage() {
    const { clock, locks, store, network } = virtualLocks({ commandTimeout: "2s" });
    const elapsed = startStopwatch(clock);
    const call = locks.request("x", { ttl }, async () => {
      network.treat = () => treatment;
      return "receipt";
    });
    return { clock, store, network, elapsed, result: await clock.runUntilSettled(call) };
  }

  test("request returns its result after one commandTimeout", async () => {
    const { result, elapsed } = await requestIntoOutage();

    expect(result).toBe("receipt");
    expect(elapsed()).toBe(2000);
  });

  test("the release does not keep the process alive", async () => {
    const { clock, store } = await requestIntoOutage();

    await clock.advance("10s");

    expect(lockKeys(store)).toEqual(["lock:x"]);
    expect(clock.pending.referenced).toBe(0);
  });

  test("the lock is released once Redis is back", async () => {
    const { clock, store, network } = await requestIntoOutage();
    await clock.advance("10s");

    network.treat = () => undefined;
    await clock.advance("10s");

    expect(lockKeys(store)).toEqual([]);
    expect(clock.pending.count).toBe(0);
  });
});

describe("if Redis refuses to store a single-flight result", () => {
  const refuses = Object.assign(new Error("ERR max request size exceeded"), { definitive: true });
  const refuseResult: Wire["treat"] = ({ command }) => (command === "result-release" ? { refuses } : undefined);

  test("the call still returns it and releases the lock", async () => {
    const { locks, network, store } = virtualLocks();
    network.treat = refuseResult;

    const result = await singleFlight(locks, "x", { keep: "1m" }, () => "report");

    expect(result).toBe("report");
    expect(lockKeys(store)).toEqual([]);
  });

  test("a failed event says why", async () => {
    const { locks, network, events } = virtualLocks();
    network.treat = refuseResult;

    await singleFlight(locks, "x", { keep: "1m" }, () => "report");

    const message = expect.stringMatching(/^Could not store the result of "x" on Redis: ERR max request size exceeded/);
    expect(events).toMatchObject([{ type: "acquired" }, { type: "failed", error: { message } }, { type: "released" }]);
  });
});

test("with pub/sub and fence: false, a release returns true after a lost response", async () => {
  const { clock, process } = await virtualQueue("shared subscription", { fair: undefined, fence: false });
  const { locks, network } = process();
  const lease = await locks.acquire("x");
  network.treat = ({ command, nth }) => (command === "queue-release" && nth === 1 ? LOST_REPLY : undefined);

  const released = await clock.runUntilSettled(lease.release());

  expect(released).toBe(true);
  expect(network.sent("queue-release")).toBe(2);
});
