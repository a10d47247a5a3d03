import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../src/index.ts";
import { dateClock, faulty } from "../../src/testing.ts";
import { AsyncFunction, sampleBody } from "../support/docs/samples.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a lease is renewed as time advances, and is lost when renewal fails", async () => {
  const store = memory();
  const lease = await createLocks(store).acquire("invoice:42", { ttl: "30s", renew: true });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(lease.held).toBe(true);
  await createLocks(store).forceRelease("invoice:42");
  await vi.advanceTimersByTimeAsync(10_000);
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "taken" });
});

test("a wait ends when it times out or when the holder's lock expires", async () => {
  const store = memory();
  const [ours, theirs] = [createLocks(store), createLocks(store)];
  await theirs.acquire("x", { ttl: "5s" });
  const inVain = ours.acquire("x", { wait: "2s" }).catch((error: unknown) => error);
  const inTime = ours.acquire("x", { wait: "10s" });
  await vi.advanceTimersByTimeAsync(2000);
  expect(await inVain).toMatchObject({ code: "TIMEOUT" });
  await vi.advanceTimersByTimeAsync(4000);
  expect((await inTime).held).toBe(true);
});

test("advancing time synchronously expires a lease, like a blocked event loop", async () => {
  const lease = await createLocks(memory()).acquire("x", { ttl: "5s", renew: true });
  vi.advanceTimersByTime(60_000);
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "expired" });
});

test("runAllTimersAsync finishes, because renewal stops at maxHold", async () => {
  const lease = await createLocks(memory()).acquire("x", { renew: true });
  await vi.runAllTimersAsync();
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "max-hold" });
});

test("a wait needs dateClock if performance is not faked", async () => {
  vi.useRealTimers();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  const store = memory();
  await createLocks(store).acquire("x", { ttl: "1h" });
  const outcome = (clock?: ReturnType<typeof dateClock>) => {
    const told = { said: "nothing" };
    createLocks(store, { clock })
      .acquire("x", { wait: "2s" })
      .catch(({ code }) => Object.assign(told, { said: code }));
    return told;
  };
  const [without, withIt] = [outcome(), outcome(dateClock())];
  await vi.advanceTimersByTimeAsync(3000);
  expect([without.said, withIt.said]).toEqual(["nothing", "TIMEOUT"]);
});

test("the vitest example in the docs passes", async () => {
  vi.useRealTimers();
  const register = vi.fn();
  const scope = { createLocks, faulty, memory, expect, vi, afterEach() {}, test: register };
  await new AsyncFunction(...Object.keys(scope), sampleBody("docs/start/testing-clocks.md", "vi.useFakeTimers()"))(
    ...Object.values(scope),
  );
  await register.mock.lastCall?.[1]();
  expect.assertions(2);
});

test("changing the system time is harmless before acquiring, but a jump past the TTL loses the lock", async () => {
  const locks = createLocks(memory());
  const nextDay = () => void vi.setSystemTime(Date.now() + 86_400_000);
  nextDay();
  await locks.request("x", () => {});
  await expect(locks.request("x", nextDay)).rejects.toMatchObject({ code: "LOST", reason: "expired" });
});

test.for([
  ["the lock is held", 0, "waiting"],
  ["its commands fail", Infinity, "failed"],
] as const)("if %s, a call's first event comes before time advances", async ([, times, type]) => {
  const network = faulty(memory({ wakeups: false }));
  await createLocks(network).acquire("job");
  if (times) network.next("fail", { times });
  let onEvent: LocksOptions["onEvent"];
  const firstEvent = new Promise((resolve) => (onEvent = resolve));

  const call = createLocks(network, { onEvent })
    .acquire("job")
    .catch(() => {});

  expect(await firstEvent).toMatchObject({ type });
  await vi.advanceTimersByTimeAsync(60_000);
  await call;
});
