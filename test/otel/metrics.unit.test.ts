import { metrics, trace } from "@opentelemetry/api";
import { expect, test } from "vitest";
import { createLocks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";
import { instrument } from "../../src/otel.ts";
import { inlineCodeIn, read } from "../support/docs/markdown.ts";
import { findTable } from "../support/docs/tables.ts";
import { rejection } from "../support/outcome.ts";
import type { Point, Watched } from "./sdk.ts";
import { watching, withOpenTelemetry } from "./watching.ts";

withOpenTelemetry();

const only = (points: Point[], name: string) =>
  points.filter((point) => point.name === name).map(({ name: _, unit: __, kind: ___, ...rest }) => rest);

/** Triggers every metric on one clock: a 3 s wait, holds of 7 s and 10 s, renewals, a loss and a failure. */
async function everything(all: Watched): Promise<void> {
  const { traced, rival, clock, network } = all;
  const held = await rival.acquire("a");
  const waiting = traced.acquire("a", { ttl: "9s", renew: true, retry: () => 1000 });
  await clock.advance(2500);
  await held.release();
  const lease = await clock.runUntilSettled(waiting);
  await clock.advance(4000);
  network.treat = ({ command }) => (command === "extend" ? { refuses: new Error("LOADING") } : undefined);
  await clock.advance(2000);
  network.treat = () => undefined;
  await clock.advance(1000);
  await lease.release();
  await clock.runUntilSettled(
    rejection(
      traced.request("b", { maxHold: "10s", ttl: "10s" }, () => clock.timer(20_000, () => {}) && clock.advance(15_000)),
    ),
  );
  await traced.acquire("still held", { ttl: "1h" });
  await rejection(traced.acquire("still held", { wait: 0 }));
}

test("records waits, holds, contention, renewals, losses and failures, in seconds, by outcome and without lock names", async () => {
  const all = watching();
  await everything(all);
  const points = await all.points();
  expect(only(points, "holdfast.wait.duration")).toEqual([
    { attributes: { "holdfast.outcome": "acquired" }, value: 3, count: 3 },
    { attributes: { "holdfast.outcome": "timeout", "error.type": "LockTimeoutError" }, value: 0, count: 1 },
  ]);
  expect(only(points, "holdfast.hold.duration")).toStrictEqual([
    { attributes: { "holdfast.outcome": "released" }, value: 7, count: 1 },
    {
      attributes: {
        "holdfast.outcome": "lost",
        "holdfast.lost.reason": "max-hold",
        "error.type": "LockLostError",
      },
      value: expect.closeTo(10),
      count: 1,
    },
  ]);
  expect(only(points, "holdfast.hold.active")).toEqual([{ attributes: {}, value: 1 }]);
  expect(only(points, "holdfast.contentions")).toEqual([{ attributes: {}, value: 2 }]);
  expect(only(points, "holdfast.losses")).toEqual([{ attributes: { "holdfast.lost.reason": "max-hold" }, value: 1 }]);
  expect(only(points, "holdfast.failures")).toEqual([{ attributes: { "holdfast.operation": "renew" }, value: 1 }]);
  const [renewals] = only(points, "holdfast.renewals");
  expect(renewals?.attributes).toEqual({});
  expect(renewals?.value).toBeGreaterThan(1);
});

test("an outage counts once per call, as soon as it begins, and does not end the wait span", async () => {
  const { traced, network, clock, points, spans } = watching();
  network.treat = () => ({ refuses: new Error("LOADING") });
  const failed = rejection(traced.acquire("x", { wait: "50s" }));
  const once = [{ attributes: { "holdfast.operation": "acquire" }, value: 1 }];
  await clock.advance(1000);
  expect(only(await points(), "holdfast.failures")).toEqual(once);
  expect(spans()).toEqual([]);
  await clock.runUntilSettled(failed);
  expect(only(await points(), "holdfast.failures")).toEqual(once);
  expect(only(await points(), "holdfast.wait.duration")).toMatchObject([{ count: 1 }]);
  expect(spans().map(({ events }) => events.length)).toEqual([2]);
});

test("metrics include a lock name only if nameInMetrics returns one, such as a group name", async () => {
  const { traced, points } = watching({}, { nameInMetrics: (name) => /^(\w+):/.exec(name)?.[1] });
  await traced.request("invoice:42", () => {});
  await traced.request("invoice:43", () => {});
  await traced.request("other", () => {});
  expect(only(await points(), "holdfast.wait.duration").map(({ attributes, count }) => [attributes, count])).toEqual([
    [{ "holdfast.outcome": "acquired", "holdfast.lock.name": "invoice" }, 2],
    [{ "holdfast.outcome": "acquired" }, 1],
  ]);
});

test("the documented metrics, units, kinds and attributes match the recorded ones", async () => {
  const all = watching();
  await everything(all);
  const points = await all.points();
  const made = [...new Set(points.map(({ name }) => name))].map((name) => {
    const own = points.filter((point) => point.name === name);
    const attributes = new Set(own.flatMap((point) => Object.keys(point.attributes)));
    return [name, own[0]?.unit, own[0]?.kind, [...attributes].sort()];
  });
  const documented = findTable("docs/operate/observability.md", "`holdfast.wait.duration`").flatMap((row) => {
    const [names = "", unit, kind, attributes = ""] = row.map((cell) => cell.replaceAll("`", ""));
    const all = attributes.match(/(?:holdfast|error)\.[\w.]+/g) ?? [];
    return (names.match(/holdfast\.[\w.]+/g) ?? []).map((name) => [name, unit, kind, all.sort()]);
  });
  expect(documented.sort()).toEqual(made.sort());
});

test("a callback's error type is recorded on both the hold duration and the hold span", async () => {
  const { traced, points, spans } = watching();
  await rejection(traced.request("x", () => Promise.reject(new RangeError("mine"))));
  const attributes = { "holdfast.outcome": "released", "error.type": "RangeError" };
  expect(only(await points(), "holdfast.hold.duration")).toMatchObject([{ attributes, count: 1 }]);
  expect(spans().at(-1)?.attributes).toMatchObject(attributes);
});

test("a nameInMetrics that throws only omits the name, and does not affect the lock", async () => {
  const nameInMetrics = () => {
    throw new Error("its own");
  };
  const { traced, rival, points } = watching({}, { nameInMetrics });
  const lease = await traced.acquire("x");
  await lease.release();
  expect(await rival.tryAcquire("x")).not.toBeNull();
  expect(await traced.request("y", () => "done")).toBe("done");
  for (const { attributes } of await points()) expect(attributes).not.toHaveProperty(["holdfast.lock.name"]);
});

test("instrumenting before the SDK starts still records spans, but not metrics", async () => {
  const { store, providers, spans, points } = watching();
  const instrumented = () => {
    const { onEvent, traced } = instrument();
    return traced(createLocks(store, { onEvent }));
  };
  const early = instrumented();
  await early.request("before", () => {});
  trace.setGlobalTracerProvider(providers.tracers);
  metrics.setGlobalMeterProvider(providers.meters);
  try {
    await early.request("after", () => {});
    expect(spans().map(({ name }) => name)).toEqual(["holdfast.wait", "holdfast.hold"]);
    expect(await points()).toEqual([]);
    await instrumented().request("after", () => {});
    expect(await points()).not.toEqual([]);
  } finally {
    metrics.disable();
    trace.disable();
  }
});

test("the documented span attributes and outcomes match the recorded ones", async () => {
  const { traced, rival, clock, network, spans } = watching({ owner: "me" });
  await rival.acquire("x", { ttl: "5s" });
  await traced.tryAcquire("x");
  const call = traced.request("x", async (lease) => {
    await clock.advance(15_000);
    await rival.forceRelease("x");
    await rejection(lease.extend());
  });
  await clock.runUntilSettled(rejection(call));
  network.treat = () => ({ refuses: new Error("NOAUTH") });
  await rejection(traced.acquire("x"));
  const on = (name: string) =>
    new Set(spans().flatMap((span) => (span.name === `holdfast.${name}` ? Object.keys(span.attributes) : [])));
  const [waits, holds] = [on("wait"), on("hold")];
  const made = [...new Set([...waits, ...holds])].map((attribute) => [
    attribute,
    !waits.has(attribute) ? "hold" : holds.has(attribute) ? "both" : "wait",
  ]);
  const rows = findTable("docs/api/otel.md", "`holdfast.attempts`");
  expect(rows.map(([attribute = "", where]) => [inlineCodeIn(attribute)[0], where]).sort()).toEqual(made.sort());

  const ofWaits = ["acquired", "busy", "timeout", "aborted", "closed", "refused", "failed"];
  for (const outcome of [...ofWaits, "released", "lost", "not released", "handed over"])
    expect(read("docs/api/otel.md")).toContain(`\`${outcome}\``);
});

test("a leader is an active hold during each term, and a standby is not", async () => {
  const { traced, network, clock, points } = watching();
  const counts: unknown[] = [];
  async function countAfterAMinute(): Promise<void> {
    await clock.advance(60_000);
    counts.push(only(await points(), "holdfast.hold.active")[0]?.value);
  }

  void lead(traced, "a", () => {});
  void lead(traced.withOptions({ owner: "standby" }), "a", { start() {}, stop() {} });
  await countAfterAMinute();
  network.treat = () => ({ refuses: new Error("LOADING") });
  await countAfterAMinute();
  network.treat = () => undefined;
  await countAfterAMinute();
  void traced.close();
  await countAfterAMinute();

  expect(counts).toEqual([1, 0, 1, 0]);
});

test("a hung callback stays an active hold after the default maxHold, until it returns", async () => {
  const { traced, clock, points } = watching();
  const work = Promise.withResolvers<void>();
  const call = rejection(traced.request("a", () => work.promise));

  await clock.advance("20m");
  expect(only(await points(), "holdfast.hold.active")).toMatchObject([{ value: 1 }]);

  work.resolve();
  await clock.runUntilSettled(call);
  expect(only(await points(), "holdfast.hold.active")).toMatchObject([{ value: 0 }]);
  expect(only(await points(), "holdfast.hold.duration")).toMatchObject([{ value: 1200 }]);
});

test("an early release ends the hold, whose duration still gets the callback's error", async () => {
  const { traced, clock, points } = watching();
  let active: unknown;

  await rejection(
    traced.request("a", async (lease) => {
      await clock.advance("2s");
      await lease.release();
      active = only(await points(), "holdfast.hold.active")[0]?.value;
      await clock.advance("5s");
      throw new RangeError("no");
    }),
  );

  expect(active).toBe(0);
  expect(only(await points(), "holdfast.hold.duration")).toEqual([
    { attributes: { "holdfast.outcome": "released", "error.type": "RangeError" }, value: 2, count: 1 },
  ]);
});
