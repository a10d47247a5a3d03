/** Runs each call of table.ts beside its port, with work that outlasts the lock's expiry. */
import { expect, test } from "vitest";
import { comparisonFixture } from "./caller.ts";
import type { Port } from "./page.ts";
import { workingFor } from "./situations.ts";
import { CALLS } from "./table.ts";

const DEFAULT_MAX_HOLD = 900;

const { compare, runPort } = comparisonFixture({ inSequence: true });

// Fake timers would also replace those of Node's HTTP client.
const overTcp = CALLS.filter(({ client }) => client !== "REST").map((call) => [call.call, call] as const);

const renewing = overTcp.filter(([, call]) => call.renews);

test.for(renewing)("%s and its port keep the lock for almost 15 minutes", async ([, call]) => {
  const work = workingFor(DEFAULT_MAX_HOLD - call.expiry);

  expect(await compare(call, work)).toEqual({ old: true, port: true });
});

test.for(renewing)("the port of %s keeps the lock for longer with maxHold: Infinity", async ([, call]) => {
  const port: Port = (locks, name, work) => call.port(locks.withOptions({ maxHold: Infinity }), name, work);

  expect(await runPort({ ...call, port }, workingFor(DEFAULT_MAX_HOLD + 2 * call.expiry))).toBe(true);
});

test.for(overTcp.filter(([, call]) => !call.renews))("%s and its port let the lock expire", async ([, call]) => {
  const work = workingFor(call.expiry + 2);

  expect(await compare(call, work)).toEqual({ old: false, port: false });
});
