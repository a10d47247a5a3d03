import { expect, test } from "vitest";
import { memory } from "../../../../adapters/memory.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { outcome } from "../../../support/outcome.ts";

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
