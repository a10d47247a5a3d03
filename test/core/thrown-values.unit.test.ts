// JavaScript can throw any value, including some that cannot be converted to a string.
import { describe, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { virtualClock } from "../../src/testing.ts";
import { lockManager } from "../../src/web-locks.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { UNPRINTABLE_VALUES } from "../support/thrown-values.ts";

const CALLS: Record<string, (locks: Locks, work: () => Promise<never>) => Promise<unknown>> = {
  request: (locks, work) => locks.request("x", work),
  "a multi-key request": (locks, work) => locks.request(["x", "y"], work),
  singleFlight: (locks, work) => singleFlight(locks, "x", { keep: "1m" }, work),
  respond: (locks, work) => respond(locks, "x", work),
  lead: (locks, work) => lead(locks, "x", work),
  "a leader's stop": (locks, stop) => lead(locks, "x", { start: (lease) => lease.release(), stop }),
  lockManager: (locks, work) => lockManager(locks).request("x", work),
};

describe.for(Object.entries(UNPRINTABLE_VALUES))("%s", ([, thrown]) => {
  test.for(Object.entries(CALLS))("is passed on by %s with tracing", async ([, call], { onTestFinished }) => {
    const locks = instrument().traced(createLocks(memory()));
    onTestFinished(() => locks.close());

    const error = await rejection(call(locks, () => Promise.reject(thrown)));

    expect(error === thrown).toBe(true);
  });

  test("is passed on as the reason of an aborted wait", async () => {
    const locks = instrument().traced(createLocks(memory()));

    const error = await rejection(locks.request("x", { signal: AbortSignal.abort(thrown) }, vi.fn()));

    expect(error === thrown).toBe(true);
  });

  test("becomes a BACKEND error if an adapter throws it", async () => {
    const fail = () => Promise.reject(thrown);
    const locks = instrument().traced(createLocks({ set: fail, eval: fail }, { clock: virtualClock() }));

    await failsWith("BACKEND", locks.tryAcquire("x"));
  });
});
