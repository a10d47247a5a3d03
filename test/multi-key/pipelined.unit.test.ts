// On an adapter that pipelines, the commands that a call sends in one turn of the event loop share a request.
import { expect, test } from "vitest";
import { type Clock, createLocks, type LocksOptions, type Transport } from "../../src/index.ts";
import { failsWith } from "../support/outcome.ts";
import { DOWN, sleep } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { LOST_REPLY } from "../support/virtual/wire.ts";
import { numbered } from "./fixtures.ts";

const SEATS = numbered(24);

/** Every response takes 40 ms, and each further one in its request another 0.01 ms, as parsing does. */
function pipelinedLocks(options: LocksOptions = {}) {
  const { clock, store, network, rival } = virtualLocks();
  network.treat = ({ command, nth }) => ({ responseDelay: 40 + (command === "get-many" ? 0 : nth % 24) / 100 });

  // Commands that follow different timers cannot share a request, even if the timers are due together.
  const turns: number[] = [];
  let turn = 0;
  const timer: Clock["timer"] = (ms, callback) =>
    clock.timer(ms, () => {
      turn++;
      callback();
    });
  const countTurn = <T>(response: T): T => {
    turns.push(turn + clock.monotonic());
    return response;
  };

  const transport: Transport = {
    set: network.set,
    eval: (...args) => countTurn(network.eval(...args)),
    getMany: async (keys) => countTurn(network.getMany?.(keys)),
    pipelines: true,
  };
  const locks = createLocks(transport, { clock: { ...clock, timer }, onEvent() {}, ...options });
  return { clock, store, network, rival, locks, countRequests: () => new Set(turns).size };
}

test.each([
  [2, {}],
  [500, {}],
  [24, { fair: true }],
  [24, { maxOutage: 5000 }],
  [24, { wait: 0 }],
  [24, { maxAttempts: 1 }],
  [24, { skipIfHeld: true }],
])("%i free names with %o take 2 requests", async (length, options) => {
  const { clock, locks, countRequests } = pipelinedLocks();

  await clock.runUntilSettled(locks.request(numbered(length), options, () => {}));

  expect(countRequests()).toBe(2);
});

test("each renewal of all names takes one request", async () => {
  const { clock, locks, countRequests } = pipelinedLocks({ ttl: "3s" });
  await clock.runUntilSettled(locks.request(SEATS, () => sleep(clock, 3500)));
  expect(countRequests()).toBe(2 + 3);
});

test.each([
  ["list-acquire", 24],
  ["join", 501],
  ["release", 24],
])("an outage at the %s does not split the requests", async (step, length) => {
  const { clock, store, network, locks, countRequests } = pipelinedLocks();
  let downUntil: number | undefined;
  network.treat = ({ command, at }) => {
    if (command === step) downUntil ??= at + 1000;
    return at < (downUntil ?? 0) ? DOWN : undefined;
  };

  await clock.runUntilSettled(locks.request(numbered(length), () => {}));

  expect(countRequests()).toBeLessThanOrEqual(15);
  expect(lockKeys(store)).toEqual([]);
});

test("a lost pipeline is repeated with the same tokens, and leaves nothing behind", async () => {
  const { clock, store, network, locks } = pipelinedLocks();
  network.treat = ({ command, nth }) => (command === "list-acquire" && nth === 1 ? LOST_REPLY : undefined);

  await clock.runUntilSettled(locks.request(SEATS, () => {}));

  expect(new Set(network.calls.flatMap(({ token }) => token || [])).size).toBe(24);
  expect(lockKeys(store)).toEqual([]);
});

test("a polling call sleeps after a name was busy", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ retry: () => 1000, wait: "4s" });
  await rival.acquire("id:1023", { ttl: "3s" });

  const call = locks.request(SEATS, () => {});
  await clock.advance(1900);

  expect(network.sent("list-acquire") + network.sent("acquire")).toBeLessThanOrEqual(3);
  await clock.runUntilSettled(call);
});

test("maxAttempts limits the retries of the whole call", async () => {
  const { clock, store, rival, locks } = pipelinedLocks({ maxAttempts: 3, retry: () => 1000 });
  for (const [index, name] of ["a", "b", "c"].entries()) await rival.acquire(name, { ttl: `${index + 1}s` });

  const error = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b", "c"], { wait: "1m" })));

  expect(error).toMatchObject({ lockName: "c", message: expect.stringContaining('"maxAttempts"') });
  expect(lockKeys(store)).toEqual(["lock:c"]);
});

test("maxOutage also counts the time for which the read has no response", async () => {
  const { clock, network, locks } = pipelinedLocks({ maxOutage: "2s" });
  network.treat = ({ command }) => (command === "get-many" ? LOST_REPLY : undefined);
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(["a", "b"])));

  expect(clock.monotonic() - began).toBeLessThanOrEqual(2010);
});

test("maxAttempts also counts the repeats of an earlier step's overdue request", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ maxAttempts: 3, commandTimeout: "1s", fair: true });
  await rival.acquire("b");
  network.treat = ({ command, nth }) => (command === "list-acquire" && nth === 1 ? LOST_REPLY : undefined);

  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

  const attemptsAtBusyName = network.calls.filter(
    ({ command, keys }) => /acquire/.test(command) && keys[0] === "lock:b",
  );
  expect([network.sent("list-acquire"), attemptsAtBusyName.length]).toEqual([2, 2]);
});

test("the last attempt at a later name leaves time for its response", async () => {
  const { clock, rival, locks } = pipelinedLocks({ wait: "2s", retry: () => 5000 });
  const other = await rival.acquire("b");

  const call = locks.request(["a", "b"], () => "done");
  await clock.advance(1000);
  await other.release();

  expect(await clock.runUntilSettled(call)).toBe("done");
});

test("a call that has timed out does not wait for the cleanup of names that it never held", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ wait: "1s", commandTimeout: "100ms" });
  await rival.acquire("a");
  network.treat = ({ command }) => (command === "release" ? LOST_REPLY : undefined);
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

  expect(clock.monotonic() - began).toBeLessThanOrEqual(1000);
});
