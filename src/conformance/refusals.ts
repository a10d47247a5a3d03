import type { RequestOptions } from "../index.ts";
import { equal, includes, rejectsWithCode } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap } from "./tap.ts";

const INVALID_DURATIONS: readonly unknown[] = [
  -1,
  0.5,
  Number.NaN,
  Number.NEGATIVE_INFINITY,
  1e300,
  "",
  "5 months",
  "-1s",
  "1e3ms",
  "s",
  {},
];

const INVALID_OPTIONS: Record<string, readonly unknown[]> = {
  ttl: [...INVALID_DURATIONS, 0, 30, 999, "19ms", Number.POSITIVE_INFINITY, 86_400_001, "25h"],
  wait: INVALID_DURATIONS,
  commandTimeout: [...INVALID_DURATIONS, 0, Number.POSITIVE_INFINITY],
  maxHold: [...INVALID_DURATIONS, 0, "29s"],
  minHold: [...INVALID_DURATIONS, Number.POSITIVE_INFINITY, "25h"],
  maxAttempts: [0, -1, 1.5, Number.NaN, "3"],
  retry: ["100ms", 100, { min: -1 }, { max: Number.NaN }, { factor: 0.5 }, { jitter: 2 }, { delay: 5 }],
  renew: [1, "yes"],
  fence: [0, "no"],
  owner: [5, "x".repeat(257), "\udc00"],
  signal: [{}, "signal"],
  waitUntil: [{}, 5],
  tll: ["30s"],
};

/** Invalid options are rejected before anything is sent. */
export function testInvalidOptions(scenario: Scenario): void {
  for (const [option, values] of Object.entries(INVALID_OPTIONS)) {
    scenario(`an invalid ${option} option is rejected without sending a request`, async ({ transport, open }) => {
      const tapped = createTap(transport);
      const locks = open(tapped.transport);

      for (const value of values) {
        const options: RequestOptions = { ttl: "30s", [option]: value };
        const what = `${option}: ${typeof value === "string" ? JSON.stringify(value) : String(value)}`;
        const error = await rejectsWithCode(locks.acquire("a", options), "OPTIONS", what);
        includes(error.message, option, `the message about ${what}`);
        await rejectsWithCode(
          locks.request("a", options, () => {}),
          "OPTIONS",
          `${what} in request()`,
        );
      }

      equal(tapped.requests.length, 0, "requests sent");
    });
  }

  scenario("an undefined option uses its default", async ({ locks }) => {
    const nothing = Object.fromEntries(
      Object.keys(INVALID_OPTIONS)
        .filter((key) => key !== "tll")
        .map((key) => [key, undefined]),
    );
    const lease = await locks.acquire("a", nothing);
    equal(lease.fence > 0, true, "the default of fence");
    await lease.release();
  });
}
