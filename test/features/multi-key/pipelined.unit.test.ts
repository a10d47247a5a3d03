// On an adapter that pipelines, the commands that a call sends in one turn of the event loop share a request.
import { expect, test } from "vitest";
import { type Clock, createLocks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { DOWN, sleep } from "../../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { LOST_REPLY } from "../../support/virtual/wire.ts";

const numbered = (length: number) => Array.from({ length }, (_, index) => `seat:${1000 + index}`);

const SEATS = numbered(24);

/** Every response takes 40 ms, and each further one in its request another 0.01 ms, as parsing does. */
function pipelinedLocks(options: LocksOptions = {}, members: Partial<Transport> = { pipelines: true }) {
  const { clock, store, network, rival } = virtualLocks();
  network.treat = ({ nth }) => ({ responseDelay: 40 + (nth % 24) / 100 });

  // Commands that follow different timers cannot share a request, even if the timers are due together.
  const turns: number[] = [];
  let turn = 0;
  const timer: Clock["timer"] = (ms, callback) =>
    clock.timer(ms, () => {
      turn++;
      callback();
    });
  const send: Transport["eval"] = (...args) => {
    turns.push(turn + clock.monotonic());
    return network.eval(...args);
  };

  const transport = { ...network, eval: send, ...members };
  const locks = createLocks(transport, { clock: { ...clock, timer }, onEvent() {}, ...options });
  return { clock, store, network, rival, locks, countRequests: () => new Set(turns).size };
}

test.each([
  [2, {}, 3],
  [24, {}, 3],
  [64, { fair: true }, 3],
  [65, {}, 4],
  [24, { maxAttempts: 2 }, 3],
  [24, { maxOutage: 5000 }, 3],
  [24, { wait: 1000 }, 3],
  [24, { wait: 999 }, 26],
  [24, { wait: 0 }, 26],
  [24, { maxAttempts: 1 }, 26],
])("%i free names with %o take %i requests", async (length, options, requests) => {
  const { clock, locks, countRequests } = pipelinedLocks(options);
  await clock.runUntilSettled(locks.request(numbered(length), () => {}));
  expect(countRequests()).toBe(requests);
});

test("a single connection counts as a pipeline", async () => {
  const { clock, locks, countRequests } = pipelinedLocks({}, { connection: "single" });
  await clock.runUntilSettled(locks.request(SEATS, () => {}));
  expect(countRequests()).toBe(3);
});

test("a call that skips held locks requests its names one by one", async () => {
  const { clock, locks, countRequests } = pipelinedLocks();
  await clock.runUntilSettled(locks.request(SEATS, { skipIfHeld: true }, () => {}));
  expect(countRequests()).toBe(26);
});

test("the batching continues after a pipeline has timed out", async () => {
  const { clock, network, locks, countRequests } = pipelinedLocks({ commandTimeout: "1s" });
  network.treat = ({ command, nth }) => (command === "acquire" && nth <= 24 ? LOST_REPLY : { responseDelay: 40 });

  await clock.runUntilSettled(locks.request(SEATS, () => {}));

  expect(countRequests()).toBeLessThanOrEqual(8);
});

test("each renewal of all names takes one request", async () => {
  const { clock, locks, countRequests } = pipelinedLocks({ ttl: "3s" });
  await clock.runUntilSettled(locks.request(SEATS, () => sleep(clock, 3500)));
  expect(countRequests()).toBe(3 + 3);
});

test.each(["acquire", "join", "release"])("an outage at the %s does not split the requests", async (step) => {
  const { clock, store, network, locks, countRequests } = pipelinedLocks();
  let downUntil: number | undefined;
  network.treat = ({ command, at }) => {
    if (command === step) downUntil ??= at + 1000;
    return at < (downUntil ?? 0) ? DOWN : undefined;
  };

  await clock.runUntilSettled(locks.request(SEATS, () => {}));

  expect(countRequests()).toBeLessThanOrEqual(15);
  expect(lockKeys(store)).toEqual([]);
});

test("a lost pipeline is repeated with the same tokens, and leaves nothing behind", async () => {
  const { clock, store, network, locks } = pipelinedLocks();
  network.treat = ({ command, nth }) => (command === "acquire" && nth <= 24 ? LOST_REPLY : undefined);

  await clock.runUntilSettled(locks.request(SEATS, () => {}));

  expect(new Set(network.calls.map(({ token }) => token)).size).toBe(24);
  expect(lockKeys(store)).toEqual([]);
});

test("a polling call sleeps after a later name was busy, instead of asking again at once", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ retry: () => 1000 });
  await rival.acquire("seat:1023", { ttl: "5s" });

  const call = locks.request(SEATS, () => {});
  await clock.advance(900);

  expect(network.sent("acquire")).toBe(24);
  await clock.runUntilSettled(call);
});

test("a withdrawn grant is released with deleteIf, and a busy name not at all", async () => {
  const deleted: string[] = [];
  const deleteIf = async (key: string) => deleted.push(key) && 1;
  const { clock, network, rival, locks } = pipelinedLocks({}, { pipelines: true, deleteIf });
  network.treat = () => undefined;
  await rival.acquire(["a", "b"]);

  const call = failsWith("TIMEOUT", locks.acquire(["a", "b", "c"]));
  await clock.advance(10);

  expect([deleted, network.sent("release")]).toEqual([["lock:c"], 0]);
  await clock.runUntilSettled(call);
});

test("a call that meets one busy name after another soon stops withdrawing", async () => {
  const { clock, network, rival, locks } = pipelinedLocks();
  network.treat = () => undefined;
  // The rival always takes the next name just before it frees the last.
  let held = await rival.acquire("seat:1000");
  const call = locks.acquire(SEATS, { wait: "1m", retry: () => 100 });
  for (const name of SEATS.slice(1)) {
    await clock.advance(500);
    const next = await rival.acquire(name);
    await held.release();
    held = next;
  }
  await held.release();

  await clock.runUntilSettled(call);
  expect(network.sent("release")).toBeLessThan(2 * SEATS.length);
});

test("maxAttempts limits the retries of the whole call", async () => {
  const { clock, store, rival, locks } = pipelinedLocks({ maxAttempts: 3, retry: () => 1000 });
  // Each name takes one retry.
  for (const [index, name] of ["a", "b", "c"].entries()) await rival.acquire(name, { ttl: `${index + 1}s` });

  const error = await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b", "c"], { wait: "1m" })));

  expect(error).toMatchObject({ lockName: "c", message: expect.stringContaining('"maxAttempts"') });
  expect(lockKeys(store)).toEqual(["lock:c"]);
});

test("maxOutage also counts the time for which a later name has no response", async () => {
  const { clock, network, locks } = pipelinedLocks({ maxOutage: "2s" });
  network.treat = ({ command, nth }) => (command === "acquire" && nth > 1 ? LOST_REPLY : undefined);
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire(["a", "b"])));

  expect(clock.monotonic() - began).toBeLessThanOrEqual(2010);
});

test("maxAttempts also counts the repeats of an earlier name's overdue request", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ maxAttempts: 2, commandTimeout: "1s" });
  await rival.acquire("b");
  network.treat = ({ command, nth }) => (command === "acquire" && nth === 1 ? LOST_REPLY : undefined);

  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

  expect(network.sent("acquire")).toBe(3);
});

test("the last attempt at a later name leaves time for its response", async () => {
  const { clock, rival, locks } = pipelinedLocks({ wait: "2s", retry: () => 5000 });
  const other = await rival.acquire("b");

  const call = locks.request(["a", "b"], () => "done");
  await clock.advance(1000);
  await other.release();

  expect(await clock.runUntilSettled(call)).toBe("done");
});

test("a call that has timed out waits at most one command timeout for its withdrawals", async () => {
  const { clock, network, rival, locks } = pipelinedLocks({ wait: "1s", commandTimeout: "100ms" });
  await rival.acquire("a");
  network.treat = ({ command }) => (command === "release" ? LOST_REPLY : undefined);
  const began = clock.monotonic();

  await clock.runUntilSettled(failsWith("TIMEOUT", locks.acquire(["a", "b"])));

  expect(clock.monotonic() - began).toBeLessThanOrEqual(1100);
});
