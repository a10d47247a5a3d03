// Without `onEvent`, failures and losses go to `console.error`.
import * as fc from "fast-check";
import { beforeEach, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { backendError } from "../../src/backend/backend-error.ts";
import { classify } from "../../src/backend/failures.ts";
import { maskName, shortenName } from "../../src/core/mask-name.ts";
import { createLocks, type LocksOptions, type Transport } from "../../src/index.ts";
import { mockLocks, type VirtualClock } from "../../src/testing.ts";
import { fuzz } from "../support/random/fuzz.ts";
import { captureDefaultLog } from "../support/virtual/default-log.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";

const MINUTE = 60_000;
const ignore = (): void => {};

let clock: VirtualClock;
let lines: string[];

beforeEach(() => {
  ({ clock, lines } = captureDefaultLog());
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

// What the default log shows of a lock's name.

test.for([
  "cron:report",
  "user:alice",
  "nightlyReport",
  "generateMonthlyInvoices",
  "syncToDb",
  "App::Jobs::Report",
  "/jobs/send-mail_daily.eu",
  "{shop}:sync",
  "synchronization",
])("%s is shown in full", (name) => {
  expect(shortenName(name)).toBe(name);
});

test.for([
  ["invoice:42:send", "invoice…"],
  ["key:sk_test_51HxQ7", "key:sk_test…"],
  ["reset:abc9", "reset…"],
  ["session:qwhdkzmxpalrutyv", "session…"],
  ["reset:kXqPzWmRtYb", "reset…"],
  ["coupon:QWHZKP", "coupon…"],
  ["mail:welcome:maria.lopez@example.com", "mail:welcome…"],
  ["mail:maria.lopez%40example.com", "mail…"],
  ["maria@example.com:mail", "…"],
  ["hook:https://maria:hunter:two@example.com", "hook:https…"],
  ["login?password=hunter", "login…"],
  ["user:renée", "user…"],
] as const)("%s is shown as %s", ([name, shown]) => {
  expect(shortenName(name)).toBe(shown);
});

const BACKEND = { transport: memory() };

test("a backend's text that also occurs in the name does not expose the name", () => {
  const name = "job:7:NOPERM:hunter";
  const { message } = backendError(BACKEND, name, "acquire lock", classify("NOPERM"));

  expect(maskName(message, name, "NOPERM")).not.toContain("hunter");
});

/** The message has none of these characters except in the secret, so one in the output is a leak. */
const SECRET_CHARACTERS = [..."JKQXZjqz789é鎖🔒"];

const secret = fc
  .array(fc.constantFrom(...SECRET_CHARACTERS, ...":/.-_ @%\\\"'\n$&…"), { maxLength: 40 })
  .map((characters) => characters.join(""));

/** Each of these starts the part of a name that must stay hidden. */
const hiddenPart = fc.oneof(
  secret.map((rest) => `:Zq7${rest}`),
  secret.map((rest) => `:${"qz".repeat(8)}${rest}`),
  secret.map((rest) => `:jq.qz@${rest}`),
  secret.map((rest) => `://${rest}`),
);

const escapeBytes = (key: string): string =>
  key.replace(/[^ -~]+/g, (run) => Buffer.from(run).toString("hex").replace(/../g, "\\x$&"));

const spelling = fc.constantFrom<(key: string) => string>(
  (key) => key,
  (key) => JSON.stringify(key),
  (key) => encodeURIComponent(Buffer.from(key).toString()),
  escapeBytes,
);

test("no hidden character is printed, however the backend truncates or escapes the key", async () => {
  const input = fc.record({
    words: fc.constantFrom("user", "mail:welcome", "nightlyReport"),
    hidden: hiddenPart,
    prefix: fc.constantFrom("lock:", "app", ""),
    length: fc.nat(80),
    ellipsis: fc.constantFrom("", "...", "…"),
    spell: spelling,
  });

  await fuzz(8000, input, async ({ words, hidden, prefix, length, ellipsis, spell }) => {
    const name = words + hidden;
    const key = spell((prefix + name).slice(0, length)) + ellipsis;
    const failure = { ...classify(`NOPERM for '${key}' today`), hint: "Grant access" };
    const { message, cause } = backendError(BACKEND, name, "renew lock", failure);

    const line = maskName(message, name, (cause as Error).message);

    expect(line).toMatch(new RegExp(`^Could not renew lock "${words}…" on .*: NOPERM for .* today`, "s"));
    expect(SECRET_CHARACTERS.filter((character) => line.includes(character))).toEqual([]);
  });
});
