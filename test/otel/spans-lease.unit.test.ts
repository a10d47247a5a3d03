import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { SpanStatusCode, trace } from "@opentelemetry/api";
import { NoopSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { expect, onTestFinished, test } from "vitest";
import { diagnostics } from "../../src/diagnostics.ts";
import { rejection } from "../support/outcome.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import type { Wire } from "../support/virtual/wire.ts";
import { idOf, parentOf } from "./sdk.ts";
import { watching, withOpenTelemetry } from "./watching.ts";

withOpenTelemetry();

test("acquire: the hold span ends when the lease is released", async () => {
  const { traced, clock, inCaller, span, spans } = watching();
  const { result: lease, caller } = await inCaller(() => traced.acquire("x"));
  await clock.advance(1000);
  expect(spans().map(({ name }) => name)).toEqual(["holdfast.wait", "caller"]);
  expect(await lease.release()).toBe(true);
  expect(await lease.release()).toBe(true);
  const hold = span("holdfast.hold");
  expect([parentOf(span("holdfast.wait")), parentOf(hold)]).toEqual([idOf(caller), idOf(caller)]);
  expect(hold.attributes["holdfast.outcome"]).toBe("released");
});

test("await using and handOver() also end the hold span", async () => {
  const { traced, spans } = watching();
  {
    await using lease = await traced.acquire("used");
    expect(lease.held).toBe(true);
  }
  const handed = await traced.tryAcquire("handed");
  expect(handed?.handOver().token).toBe(handed?.token);
  const holds = spans().filter(({ name }) => name === "holdfast.hold");
  expect(holds.map(({ attributes }) => [attributes["holdfast.lock.name"], attributes["holdfast.outcome"]])).toEqual([
    ["used", "released"],
    ["handed", "handed over"],
  ]);
});

test("a lease that is never released ends its span when it expires", async () => {
  const { traced, clock, span } = watching();
  const lease = await traced.acquire("x", { ttl: "10s" });
  await clock.advance(11_000);
  const { attributes, status } = span("holdfast.hold");
  expect(attributes).toMatchObject({ "holdfast.outcome": "lost", "holdfast.lost.reason": "expired" });
  expect(status.code).toBe(SpanStatusCode.ERROR);
  expect(await lease.release()).toBe(false);
});

test("the hold span records whether a release found the lock taken or failed", async () => {
  const { traced, rival, network, spans } = watching();
  const taken = await traced.acquire("taken");
  await rival.forceRelease("taken");
  expect(await taken.release()).toBe(false);
  const [failed, used] = [await traced.acquire("failed"), await traced.acquire("used")];
  network.treat = () => ({ refuses: new Error("NOAUTH") });
  expect(await rejection(failed.release())).toMatchObject({ code: "BACKEND" });
  await used[Symbol.asyncDispose]();
  const holds = spans().filter(({ name }) => name === "holdfast.hold");
  expect(holds.map(({ attributes }) => [attributes["holdfast.outcome"], attributes["error.type"]])).toEqual([
    ["lost", undefined],
    ["not released", "LockBackendError"],
    ["not released", "LockBackendError"],
  ]);
});

test("a restored lease has a hold span only once Redis has confirmed it", async () => {
  const { traced, rival, clock, spans, inCaller } = watching();
  const handed = (await rival.acquire("x")).handOver();
  const { result: lease, caller } = await inCaller(async () => {
    const restored = traced.restore(handed, { renew: true });
    expect(restored.held).toBe(false);
    expect(await restored.verify()).toBe(true);
    return restored;
  });
  await clock.advance(10_000);
  await lease.extend();
  await lease.release();
  const gone = traced.restore(handed);
  expect(await gone.verify()).toBe(false);
  await gone[Symbol.asyncDispose]();
  const holds = spans().filter(({ name }) => name === "holdfast.hold");
  expect(holds).toHaveLength(1);
  expect(parentOf(holds[0] as never)).toBe(idOf(caller));
  expect(holds[0]?.attributes).toMatchObject({ "holdfast.outcome": "released", "holdfast.renewals": 1 });
});

test("a traced lease has the same members as a plain one, and no extra enumerable properties", async () => {
  const { traced } = watching();
  const lease = await traced.acquire("x", { owner: "me" });
  expect(Object.keys(lease)).toEqual([]);
  expect(JSON.parse(JSON.stringify(lease))).toEqual(lease.toJSON());
  expect([lease.name, lease.owner, lease.mode, lease.held, lease.token.length]).toEqual([
    "x",
    "me",
    "exclusive",
    true,
    26,
  ]);
  expect(lease.fence).toBeGreaterThan(0);
  expect(lease.remaining()).toBeGreaterThan(0);
  expect(lease.expiresAt).toBe(lease.toJSON().expiresAt);
  expect(await lease.verify()).toBe(true);
  expect(await lease.extend("1m")).toBe(lease.expiresAt);
  expect(lease.signal.aborted).toBe(false);
  const unfenced = await traced.acquire("y", { fence: false });
  expect(() => unfenced.fence).toThrow(/no fencing token/);
});

test("wrap and withOptions are traced, and the other methods are unchanged", async () => {
  const { traced, rival, span, spans } = watching();
  const wrapped = traced.withOptions({ owner: "other" }).wrap(
    function (this: { base: number }, more: number) {
      return [trace.getActiveSpan(), this.base + more] as const;
    },
    { name: (more) => `sum:${more}` },
  );
  const [active, sum] = await wrapped.call({ base: 1 }, 2);
  expect(sum).toBe(3);
  expect(active?.spanContext().spanId).toBe(idOf(span("holdfast.hold")));
  expect(span("holdfast.wait").attributes).toMatchObject({
    "holdfast.lock.name": "sum:2",
    "holdfast.lock.owner": "other",
  });
  expect(() => traced.wrap(() => {}, { name: "x", ttl: "soon" })).toThrow('"ttl" must be');
  await rival.acquire("x");
  expect((await traced.query("x")).held).toBe(true);
  const listed: string[] = [];
  for await (const { name } of traced.list()) listed.push(name);
  expect(listed).toEqual(["x"]);
  expect(await traced.forceRelease("x")).toBe(true);
  expect(await rejection(traced.request("x", undefined as never))).toMatchObject({ code: "OPTIONS" });
  expect(spans()).toHaveLength(2);
  await traced.close();
  expect(await rejection(traced.acquire("x"))).toMatchObject({ code: "CLOSED" });
});

test("an event from one lock is not attributed to the wait for another", async () => {
  const { traced, rival, clock, span, spans } = watching();
  const first = await traced.acquire("first", { ttl: "5s", owner: "first's" });
  await rival.acquire("second", { ttl: "7s" });
  const retry = () => {
    // The loss is detected here, during the wait for the second lock.
    if (spans().length === 1) clock.block(6000);
    expect(first.held).toBe(false);
    return 500;
  };
  await clock.runUntilSettled(traced.request("second", { retry }, () => {}));
  const waits = spans().filter(({ name }) => name === "holdfast.wait");
  expect(waits[1]?.attributes).toMatchObject({ "holdfast.lock.name": "second" });
  expect(waits[1]?.attributes).not.toHaveProperty("holdfast.lock.owner");
  expect(() => span("holdfast.hold")).toThrow("2 spans");
});

test("in an outage, the span of an await using scope ends when the background release succeeds", async () => {
  const { traced, network, clock, span, spans } = watching();
  const lease = await traced.acquire("x", { ttl: "1h" });
  network.treat = () => DOWN;
  await clock.runUntilSettled(Promise.resolve(lease[Symbol.asyncDispose]()));
  expect(spans().map(({ name }) => name)).toEqual(["holdfast.wait"]);

  network.treat = () => undefined;
  await clock.advance(60_000);
  expect(span("holdfast.hold").attributes["holdfast.outcome"]).toBe("released");
});

test("the span of a multi-key lease has ended when its scope ends", async () => {
  const { traced, span } = watching();
  const lease = await traced.acquire(["x", "y"]);
  await lease[Symbol.asyncDispose]();
  expect(span("holdfast.hold").attributes["holdfast.outcome"]).toBe("released");
});

test.each([[["x"]], [["x", "y"]]])("a request for %j is not released until every name is", async (names) => {
  const { traced, network, clock, span } = watching();
  network.treat = ({ command, nth }) => (command === "release" && nth >= names.length ? DOWN : undefined);
  await clock.runUntilSettled(traced.request(names, () => {}));
  expect(span("holdfast.hold").attributes["holdfast.outcome"]).toBe("not released");
});

test("a lease that a callback hands over is not reported as released", async () => {
  const { traced, span } = watching();
  await traced.request("x", (lease) => lease.handOver());
  expect(span("holdfast.hold").attributes["holdfast.outcome"]).toBe("handed over");
});

test("options after the callback are rejected, as they are without tracing", async () => {
  const { traced } = watching();
  const call = traced.request("x", (() => {}) as never, { ttl: "10m" } as never);
  await expect(call).rejects.toThrow("Options go before the callback");
});

test("a traced lease that was restored can be handed over again, and released without a confirmation", async () => {
  const { traced, rival, span } = watching();
  const unconfirmed = traced.restore((await rival.acquire("x")).handOver());
  const confirmed = traced.restore(unconfirmed.handOver());

  await confirmed.verify();
  expect(await traced.restore(confirmed.handOver()).release()).toBe(true);
  expect(span("holdfast.hold").attributes["holdfast.outcome"]).toBe("handed over");
});

test("a hold span counts the renewals after extend()", async () => {
  const { traced, clock, spans } = watching();
  const acquired = await traced.acquire("x", { renew: true });
  await acquired.extend();

  await traced.request("y", async (lease) => {
    await lease.extend();
    await clock.advance(25_000);
  });
  await acquired.release();

  const holds = spans().filter(({ name }) => name === "holdfast.hold");
  expect(holds.map(({ attributes }) => attributes["holdfast.renewals"])).toEqual([2, 2]);
});

test.for([
  ["acquire", "onStart"],
  ["tryAcquire", "onStart"],
  ["acquire", "onEnd"],
] as const)("%s releases its lock if a span processor throws in %s", async ([method, hook]) => {
  const bug = new Error("a bug in a span processor");
  function throwOnceAcquired(): void {
    if (lockKeys(store).length > 0) throw bug;
  }
  const processor = Object.assign(new NoopSpanProcessor(), { [hook]: throwOnceAcquired });
  const tracer = new TracerProvider({ spanProcessors: [processor] }).getTracer("test");
  const { traced, store, clock } = watching({}, { tracer });

  await expect(traced[method]("x", { renew: true })).rejects.toBe(bug);

  expect([lockKeys(store), clock.pending.count]).toEqual([[], 0]);
});

function startOutage(network: Wire): void {
  network.treat = () => DOWN;
}

test("the hold span of a request has its failed release", async () => {
  const { traced, clock, network, span } = watching();

  await clock.runUntilSettled(traced.request("x", () => startOutage(network)));

  const { attributes, events } = span("holdfast.hold");
  expect(attributes["holdfast.outcome"]).toBe("not released");
  expect(events).toMatchObject([{ name: "holdfast.failed", attributes: { "holdfast.operation": "release" } }]);
});

test("holdfast.failures counts a failed release when its call returns, and not again", async () => {
  const { traced, clock, network, points } = watching();
  const readFailures = async () => (await points()).filter(({ name }) => name === "holdfast.failures");

  await clock.runUntilSettled(traced.request("x", () => startOutage(network)));
  expect(await readFailures()).toMatchObject([{ value: 1 }]);

  await clock.advance("1m");
  expect(await readFailures()).toMatchObject([{ value: 1 }]);
});

test("the diagnostics channel has a failed release when its call returns", async () => {
  const { locks, clock, network } = virtualLocks({ onEvent: diagnostics() });
  const messages: unknown[] = [];
  const record = (message: unknown) => void messages.push(message);
  subscribe("holdfast:failed", record);
  onTestFinished(() => void unsubscribe("holdfast:failed", record));

  await clock.runUntilSettled(locks.request("x", () => startOutage(network)));

  expect(messages).toMatchObject([{ name: "x", during: "release" }]);
});

test.for(["x", "x,y"])("a disposed lease's span ends as released after the outage: %s", async (list) => {
  const { traced, clock, network, span } = watching();
  const names = list.split(",");
  const lease = await traced.acquire(names);
  startOutage(network);

  await clock.runUntilSettled(Promise.resolve(lease[Symbol.asyncDispose]()));
  network.treat = () => undefined;
  await clock.advance("20s");

  const { attributes, events } = span("holdfast.hold");
  expect(attributes["holdfast.outcome"]).toBe("released");
  expect(events.map(({ name }) => name)).toEqual(names.map(() => "holdfast.failed"));
});
