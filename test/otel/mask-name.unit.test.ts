// What the default log shows of a lock's name.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { backendError } from "../../src/backend/backend-error.ts";
import { classify } from "../../src/backend/failures.ts";
import { maskName, shortenName } from "../../src/core/mask-name.ts";
import { fuzz } from "../support/random/fuzz.ts";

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
