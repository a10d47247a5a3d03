import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { outcome, rejection } from "../support/outcome.ts";
import { ADVICE } from "../support/redis/refusal-advice.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

/** Error messages and the versions that sent them, recorded by `record-refusals.ts`. */
const RECORDED: Record<string, Record<string, string[]>> = JSON.parse(
  readFileSync(new URL("refusals.json", import.meta.url), "utf8"),
);

/** Error messages from the Upstash docs, from the Redis sources, and from clients that add a prefix. */
const OTHERS: Record<string, string[]> = {
  "no right to scripts": [
    "-NOPERM this user has no permissions to run the 'eval' command",
    "Command failed: NOPERM this user has no permissions to run the 'evalsha' command or its subcommand",
  ],
  "no password": ["ERR Protocol error: unauthenticated multibulk length"],
  "memory is full": ["-OOM command not allowed when used memory > 'maxmemory'."],
  "a request is too large": [
    "ERR max request size exceeded. Limit: 1048576 bytes, Actual: 1500373 bytes.",
    "ERR max single record size exceeded",
    "ERR max key size exceeded. Limit: 32768 bytes, Actual: 40000 bytes",
    "HTTP 413: the response is not from Upstash",
  ],
  "a database is full": ["ERR DB capacity quota exceeded"],
  "a quota is used up": ["ERR max requests limit exceeded. Limit: 500000, Usage: 500000."],
  "a budget is used up": [
    "ERR This database has been suspended for exceeding the defined budget limit",
    "ERR This database has reached current Fixed plan limits",
    "HTTP 403: ERR This database has reached current Fixed plan limits",
  ],
  "too many clients": ["ERR max concurrent connections exceeded"],
  "a server for its own machine alone": ["DENIED Redis is running in protected mode because protected mode is enabled"],
  "a Cluster whose slot is elsewhere": ["ASK 5259 127.0.0.1:7001"],
  "a server that is not ready": [
    "LOADING Redis is loading the dataset in memory",
    "LOADING Valkey is loading the dataset in memory",
    "TRYAGAIN Multiple keys request during rehashing of slot",
  ],
};

describe.each(Object.entries(ADVICE))("%s", (cause, { advice, isRetryable: passes }) => {
  const words = [...Object.keys(RECORDED[cause] ?? {}), ...(OTHERS[cause] ?? [])];

  test(`${passes ? "is retried" : "fails immediately"} with the right advice, for every version's wording`, async () => {
    expect(words).not.toEqual([]);
    for (const text of words) {
      const { clock, locks, network } = virtualLocks({ wait: "1h" });
      network.treat = ({ nth }) => (passes && nth > 3 ? undefined : { refuses: new Error(text) });
      const began = clock.monotonic();
      if (passes) {
        const lease = await clock.runUntilSettled(locks.acquire("x"));
        expect(lease.held, text).toBe(true);
        network.treat = () => ({ refuses: new Error(text) });
      }
      const error = await clock.runUntilSettled(rejection(locks.tryAcquire("y")));
      expect(error, text).toMatchObject({ code: "BACKEND", message: expect.stringMatching(/ "y" on Redis: /) });
      expect((error as Error).message.endsWith(`. ${advice}.`), (error as Error).message).toBe(true);
      if (!passes) {
        expect(await rejection(locks.acquire("x"))).toMatchObject({ code: "BACKEND" });
        expect(clock.monotonic(), text).toBe(began);
      }
    }
  });
});

test("error messages omit the script details that surround the server's error", async () => {
  for (const said of Object.values(RECORDED).flatMap((words) => Object.keys(words))) {
    const { locks, network } = virtualLocks();
    network.treat = () => ({ refuses: new Error(said) });
    const { message } = (await rejection(locks.tryAcquire("x"))) as Error;
    expect(message).not.toMatch(/@user_script|script: |call to f_|-[A-Z]{3}/);
  }
});

/** The markers that Next.js 16 and React put on control flow errors, taken from their sources. */
const MARKS: [string, object][] = [
  ["a page that cannot be static", { digest: "DYNAMIC_SERVER_USAGE" }],
  ["a prerender that has finished", { digest: "HANGING_PROMISE_REJECTION" }],
  ["an interrupted prerender", { digest: "NEXT_PRERENDER_INTERRUPTED" }],
  ["a redirect", { digest: "NEXT_REDIRECT;replace;/login;307;" }],
  ['a page with dynamic = "error"', { code: "NEXT_STATIC_GEN_BAILOUT" }],
  ["a postponed component", { $$typeof: Symbol.for("react.postpone") }],
];

/** A transport whose `fetch` throws instead of sending, and counts its calls. */
function steered(mark: object) {
  const thrown = Object.assign(new Error("Dynamic server usage"), mark);
  const seen = { thrown, calls: 0 };
  const transport = upstash({
    url: "https://example.upstash.io",
    token: "x",
    async fetch() {
      seen.calls++;
      throw thrown;
    },
  });
  return { seen, transport };
}

test.each(MARKS)("a framework's control flow error is rethrown immediately and unchanged: %s", async (_, mark) => {
  const { seen, transport } = steered(mark);
  const events: unknown[] = [];
  const locks = createLocks(transport, { wait: Infinity, onEvent: (event) => events.push(event) });
  const calls = [
    () => locks.request("it", () => {}),
    () => locks.request("it", { fence: false }, () => {}),
    () => locks.tryAcquire("it"),
    () => locks.query("it"),
    () => singleFlight(locks, "it", { keep: "1m" }, () => 1),
  ];
  for (const call of calls) expect((await outcome<unknown>(call())).error).toBe(seen.thrown);
  await locks.close();
  // Nothing was sent, so there is nothing to release and no event to report.
  expect(seen.calls).toBe(calls.length);
  expect(events).toEqual([]);
  expect((await outcome(createLocks(transport).forceRelease("it"))).error).toBe(seen.thrown);
});

test("a control flow error reaches the caller when most servers of a quorum throw it", async () => {
  const [first, second] = [steered({ digest: "DYNAMIC_SERVER_USAGE" }), steered({ digest: "DYNAMIC_SERVER_USAGE" })];
  const locks = createLocks(quorum([first.transport, memory(), second.transport]), { wait: Infinity });
  const { error } = await outcome(locks.acquire("it"));
  expect([first.seen.thrown, second.seen.thrown]).toContain(error);
  await locks.close();
});
