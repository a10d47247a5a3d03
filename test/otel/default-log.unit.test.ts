// Without `onEvent`, failures and losses go to `console.error`.
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LocksOptions, type Transport } from "../../src/index.ts";
import { mockLocks, type VirtualClock, virtualClock } from "../../src/testing.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";

const MINUTE = 60_000;
const DAY = 86_400_000;
const ignore = (): void => {};

let clock: VirtualClock;
let lines: string[];
let testsStarted = 0;

beforeEach(() => {
  // The whole process shares the rate limit, so each test gets a time of its own.
  clock = virtualClock();
  clock.jumpWall(-++testsStarted * DAY);
  lines = [];
  // Another file's retries may still be printing.
  const spy = vi.spyOn(console, "error").mockImplementation((line) => {
    if (/"(logged[^"]*|…)"/.test(line)) lines.push(line);
  });
  onTestFinished(() => spy.mockRestore());
});

const printedNames = () => lines.map((line) => line.split('"')[1]);

const openLocks = (options?: LocksOptions, backend: Transport = memory({ clock })) =>
  createLocks(backend, { clock, ...options });

/** Makes one call on a new instance, whose backend refuses it. */
async function failOnce(name: string, describeKey = (_key: string) => "", options?: LocksOptions): Promise<void> {
  const refuse = (key = "") => Promise.reject(new Error(`NOPERM no access to the '${describeKey(key)}' key`));
  const locks = openLocks(options, { set: refuse, eval: (_, [key]) => refuse(key) });
  await clock.runUntilSettled(locks.tryAcquire(name).catch(ignore));
}

test("a loss is printed", async () => {
  const locks = openLocks();
  await locks.acquire("logged");

  await locks.forceRelease("logged");
  await clock.advance("11s");

  expect(lines).toEqual([expect.stringMatching(/^holdfast: Lost lock "logged": it was taken/)]);
});

test("each kind and name is printed once in ten seconds, across instances", async () => {
  await failOnce("logged");
  await clock.advance(9999);
  await failOnce("logged");
  expect(lines).toEqual([expect.stringContaining("NOPERM")]);

  await clock.advance(1);
  await failOnce("logged");
  expect(lines).toHaveLength(2);
});

test("one kind does not hide another", async () => {
  const locks = openLocks();
  const lease = await locks.acquire("logged");
  await failOnce("logged");

  await locks.forceRelease("logged");
  await lease.verify();

  expect(lines).toEqual([expect.stringContaining("NOPERM"), expect.stringContaining("Lost lock")]);
});

test("one name does not hide another, unless they are shown alike", async () => {
  for (const name of ["logged:report", "logged:backup", "logged:1", "logged:2"]) await failOnce(name);

  expect(printedNames()).toEqual(["logged:report", "logged:backup", "logged…"]);
});

test("an outage prints at most 100 names in ten seconds, and hides no loss", async () => {
  const locks = openLocks();
  const lease = await locks.acquire("logged");
  for (let length = 1; length <= 150; length++) await failOnce(`logged${":a".repeat(length)}`);
  expect(lines).toHaveLength(100);

  await locks.forceRelease("logged");
  await lease.verify();
  await clock.advance("10s");
  await failOnce("logged:later");

  expect(printedNames().slice(100)).toEqual(["logged", "logged:later"]);
});

test("a name's hidden words are masked only in the backend's text", async () => {
  const locks = openLocks();
  const lease = await locks.acquire("logged:42:lock:taken");
  await locks.forceRelease(lease.name);
  await lease.verify();
  await failOnce("logged:42:acquire", (key) => key);

  expect(lines).toEqual([
    expect.stringContaining('Lost lock "logged…": it was taken'),
    expect.stringMatching(/Could not acquire lock "logged…".*'lock:logged:…:…' key/),
  ]);
});

test("a lock that is kept past maxHold repeats its line every 60 renewals, until its callback returns", async () => {
  void openLocks()
    .request("logged:report", () => sleep(clock, 40 * MINUTE))
    .catch(ignore);

  await clock.advance("24m");
  expect(lines).toEqual([expect.stringContaining("blocks other callers")]);

  await clock.advance("12m");
  expect(lines).toEqual(Array(3).fill(lines[0]));

  await clock.advance("1h");
  expect(lines).toHaveLength(3);
});

test("with onEvent, a kept lock is reported once and never printed", async () => {
  const losses: unknown[] = [];
  const locks = openLocks({ onEvent: ({ reason }) => reason && losses.push(reason) });

  await clock.runUntilSettled(locks.request("logged", () => sleep(clock, 40 * MINUTE)).catch(ignore));

  expect({ losses, lines }).toEqual({ losses: ["max-hold"], lines: [] });
});

test.each<[string, string, (key: string) => string]>([
  ["repeats", "logged:hunter2hunter2", (key) => key],
  ["truncates", "logged:hunter2hunter2", (key) => key.slice(0, -3)],
  ["escapes", 'logged:"a\nb" hunter2', (key) => JSON.stringify(key)],
  ["repeats with a URL in", "logged:https://a:b@example.com/hunter2", (key) => key],
  ["truncates, without a leading word in", "hunter2hunter2", (key) => key.slice(0, -3)],
  ["repeats, with quotes and a login in", 'logged:{"url":"https://a:b@example.com","key":"hunter2"}', (key) => key],
  ["truncates, with quotes in", 'logged:{"key":"hunter2hunter2"}', (key) => key.slice(0, -3)],
  ["repeats, with a token at the start of", "t1BCDEFGHIJKLMNOPQRSTUV:hunter2", (key) => key],
])("only the leading words are printed if the backend %s the name", async (_, name, describeKey) => {
  await failOnce(name, describeKey);

  expect(lines).toHaveLength(1);
  expect(lines[0]).not.toContain("hunter");
});

test.for(["kXqPzWmRtYbNcVdLaSeF", "QWHZKP"])("a secret that only has letters is not printed: %s", async (name) => {
  await failOnce(name, (key) => key);

  expect(lines).toEqual([expect.not.stringContaining(name.slice(0, 3))]);
});

test("an unrenewed lease's expiry is only printed if its holder then releases it", async () => {
  const lease = await openLocks().acquire("logged", { ttl: "1m" });

  await clock.advance("2m");
  expect(lines).toEqual([]);

  await lease.release();
  expect(lines).toEqual([expect.stringContaining("it expired")]);
});

test("a timeout and close print nothing", async () => {
  const locks = openLocks();
  const lease = await locks.acquire("logged");
  lease.signal.addEventListener("abort", () => lease.release());

  await clock.runUntilSettled(locks.acquire("logged").catch(ignore));
  await clock.runUntilSettled(locks.close());

  expect(lines).toEqual([]);
});

test("close prints one line about the locks that it leaves to expire", async () => {
  const locks = openLocks();
  await locks.acquire("logged:42");
  await locks.acquire(["a", "b"]);

  await clock.runUntilSettled(locks.close());

  expect(lines).toEqual([expect.stringMatching(/close\(\) left lock "logged:?…" and 2 more to expire/)]);
});

test("close prints nothing about a cooldown", async () => {
  const locks = openLocks();
  await locks.acquire("logged", { minHold: "1h" });

  await clock.runUntilSettled(locks.close());

  expect(lines).toEqual([]);
});

test("close prints nothing with onEvent", async () => {
  const locks = openLocks({ onEvent: ignore });
  await locks.acquire("logged");

  await clock.runUntilSettled(locks.close());

  expect(lines).toEqual([]);
});

test("nothing is printed with onEvent", async () => {
  await failOnce("logged", undefined, { onEvent: ignore });

  expect(lines).toEqual([]);
});

test("a mock prints nothing", async () => {
  const { locks, resetLocks } = mockLocks(memory, { clock });
  resetLocks().next("fail", { times: Infinity });

  await clock.runUntilSettled(locks.tryAcquire("logged").catch(ignore));
  await clock.runUntilSettled(locks.close());

  expect(lines).toEqual([]);
});

test("a console that throws does not replace the call's error", async () => {
  vi.mocked(console.error).mockImplementation(() => {
    throw new Error("This test allows no output");
  });
  const refuse = () => Promise.reject(new Error("NOPERM"));

  const call = openLocks({}, { set: refuse, eval: refuse }).tryAcquire("logged");

  await expect(clock.runUntilSettled(call)).rejects.toMatchObject({ code: "BACKEND" });
});
