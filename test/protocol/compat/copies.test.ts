import { createRequire } from "node:module";
import { DatabaseSync } from "node:sqlite";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { LockTimeoutError } from "../../../src/index.ts";
import { SingleFlightError } from "../../../src/single-flight.ts";
import { rejection } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { today, type Version } from "./versions.ts";

const require = createRequire(import.meta.url);
const commonJs: Version = { ...require("holdfast"), ...require("holdfast/quorum") };

test.each([
  ["quorum()", today, commonJs, require("holdfast/memory").memory],
  ["createLocks()", commonJs, today, memory],
])("%s works from another copy of the same version", async (_, { createLocks }, { quorum }, server) => {
  const locks = createLocks(quorum([server(), server(), server()], { maxTtl: 0 }), { owner: "worker-7" });
  await locks.request("x", async (lease) => {
    expect(await rejection(locks.acquire("x", { wait: 0 }))).toMatchObject({ code: "TIMEOUT", holder: "worker-7" });
    expect(await locks.query("x")).toMatchObject({ holders: [{ owner: "worker-7" }] });
    await lease.extend();
  });
  expect(await locks.query("x")).toMatchObject({ held: false });
  await locks.close();
});

// Turbopack evaluates a package once for route handlers and once for pages.
vi.resetModules();
const other = {
  ...(await import("../../../src/single-flight.ts")),
  ...(await import("../../../src/otel.ts")),
  ...(await import("../../../adapters/database.ts")),
};

test("single-flight calls from two copies share one computation, also through the other copy's tracing", async () => {
  const { locks, clock } = virtualLocks();
  const traced = other.instrument().traced(locks);
  expect(other.singleFlight).not.toBe(today.singleFlight);
  let runs = 0;
  const compute = () => new Promise((resolve) => clock.timer(100, () => resolve(++runs)));
  const all = () =>
    Promise.all(
      [locks, traced].flatMap((each) =>
        [today, other].map(({ singleFlight }) => singleFlight(each, "x", { keep: "1m" }, compute)),
      ),
    );
  expect(await clock.runUntilSettled(all())).toEqual([1, 1, 1, 1]);
  await other.deleteResult(locks, "x");
  expect(await clock.runUntilSettled(all())).toEqual([2, 2, 2, 2]);
});

test("the other copy's errors are instances of this copy's classes, and keep their explanations", async () => {
  const { locks, clock, rival } = virtualLocks();
  const call = (name: string, compute: () => unknown, over = locks) =>
    rejection(other.singleFlight(over, name, { keep: 0, wait: "1s", onFailure: "fail" }, compute));
  await rival.acquire("held");
  expect(await clock.runUntilSettled(call("held", () => 1))).toBeInstanceOf(LockTimeoutError);

  const fail = () => new Promise((_, reject) => clock.timer(100, () => reject(new Error("failed"))));
  const [, told] = await clock.runUntilSettled(Promise.all([call("x", fail, rival), call("x", fail)]));
  expect(told).toBeInstanceOf(SingleFlightError);

  const nested = await clock.runUntilSettled(call("y", () => locks.acquire("y", { wait: 100 })));
  expect(String(nested)).toContain("not reentrant");
  await clock.runUntilSettled(Promise.all([locks.close(), rival.close()]));
});

test("the other copy's database adapter guards this copy's lease", async () => {
  using db = new DatabaseSync(":memory:");
  const store = other.database(db);
  const locks = today.createLocks(store);
  const stale = await locks.request("x", (lease) => lease);
  await locks.request("x", (lease) => db.exec(store.guard(lease)));
  expect(() => db.exec(store.guard(stale))).toThrow();
});
