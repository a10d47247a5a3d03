import { context, type Span, SpanStatusCode, trace } from "@opentelemetry/api";
import { expect, test } from "vitest";
import { runScheduled, schedule } from "../../src/cron.ts";
import { locked } from "../../src/decorators.ts";
import type { Locks } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { cached, singleFlight } from "../../src/single-flight.ts";
import { rejection } from "../support/outcome.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { idOf, parentOf, useContext, type Watched } from "./sdk.ts";
import { watching, withOpenTelemetry } from "./watching.ts";

withOpenTelemetry();

const { ERROR, UNSET } = SpanStatusCode;

test("request: the wait and hold spans are children of the caller's span, and the callback runs in the hold span", async () => {
  const { traced, inCaller, span, spans } = watching({ owner: "me" });
  let during: unknown;
  let after: unknown;
  const { caller, result } = await inCaller(async () => {
    const fence = await traced.request("invoice:42", async (lease) => {
      await Promise.resolve();
      during = trace.getActiveSpan();
      return lease.fence;
    });
    after = trace.getActiveSpan();
    return fence;
  });
  const [wait, hold] = [span("holdfast.wait"), span("holdfast.hold")];
  expect([parentOf(wait), parentOf(hold)]).toEqual([idOf(caller), idOf(caller)]);
  expect((during as typeof hold).spanContext().spanId).toBe(idOf(hold));
  expect(after).toBe(caller);
  expect(wait.attributes).toEqual({
    "holdfast.lock.name": "invoice:42",
    "holdfast.lock.owner": "me",
    "holdfast.attempts": 1,
    "holdfast.outcome": "acquired",
  });
  expect(hold.attributes).toEqual({
    "holdfast.lock.name": "invoice:42",
    "holdfast.lock.owner": "me",
    "holdfast.lock.fence": result,
    "holdfast.renewals": 0,
    "holdfast.outcome": "released",
  });
  expect(spans().map(({ name, status }) => [name, status.code])).toEqual([
    ["holdfast.wait", UNSET],
    ["holdfast.hold", UNSET],
    ["caller", UNSET],
  ]);
});

test("a contended wait is marked as such, with its number of attempts", async () => {
  const { traced, rival, clock, span } = watching();
  const held = await rival.acquire("x");
  const waiting = traced.request("x", { retry: () => 1000 }, () => {});
  await clock.advance(2500);
  await held.release();
  await clock.runUntilSettled(waiting);
  expect(span("holdfast.wait").attributes).toMatchObject({ "holdfast.contended": true, "holdfast.attempts": 4 });
});

test("a multi-key lock has one wait span and one hold span, which cover all of its locks", async () => {
  const { traced, rival, clock, span } = watching({ owner: "me", ttl: "3s" });
  const held = await rival.acquire("b");
  const waiting = traced.request(["b", "a"], { retry: () => 1000 }, async () => {
    await new Promise<void>((resolve) => clock.timer(1500, resolve));
    await rival.forceRelease("b");
    await new Promise<void>((resolve) => clock.timer(1500, resolve));
  });
  await clock.advance(2500);
  await held.release();
  expect(await clock.runUntilSettled(rejection(waiting))).toMatchObject({ reason: "taken" });
  expect(span("holdfast.wait").attributes).toEqual({
    "holdfast.lock.name": "b, a",
    "holdfast.lock.owner": "me",
    "holdfast.attempts": 4,
    "holdfast.contended": true,
    "holdfast.outcome": "acquired",
  });
  expect(span("holdfast.hold").attributes).toMatchObject({
    "holdfast.lock.name": "b, a",
    "holdfast.renewals": 3,
    "holdfast.outcome": "lost",
    "holdfast.lost.reason": "taken",
  });
});

test.each([
  ["timeout", "LockTimeoutError", ERROR],
  ["failed", "LockBackendError", ERROR],
  ["closed", "LockClosedError", ERROR],
  ["refused", "LockOptionsError", ERROR],
  ["aborted", undefined, UNSET],
  ["busy", undefined, UNSET],
])("a wait that ends without the lock records its outcome and has no hold span: %s", async (outcome, error, code) => {
  const { traced, rival, clock, network, span, spans } = watching();
  await rival.acquire("x");
  if (outcome === "failed") network.treat = () => ({ refuses: new Error("NOAUTH") });
  const controller = new AbortController();
  const options = {
    signal: controller.signal,
    wait: outcome === "refused" ? "soon" : "3s",
    ifAvailable: outcome === "busy",
  };
  const call = traced.request("x", options, (lease) => lease).catch(() => {});
  await clock.advance(500);
  if (outcome === "aborted") controller.abort();
  if (outcome === "closed") await traced.close();
  await clock.runUntilSettled(call);
  expect(spans().map(({ name }) => name)).toEqual(["holdfast.wait"]);
  const wait = span("holdfast.wait");
  expect([wait.attributes["holdfast.outcome"], wait.attributes["error.type"], wait.status.code]).toEqual([
    outcome,
    error,
    code,
  ]);
  if (outcome === "timeout") expect(wait.attributes["holdfast.attempts"]).toBeGreaterThan(2);
});

test("a callback's error is rethrown and recorded on the hold span", async () => {
  const { traced, span } = watching();
  const thrown = new TypeError("its own");
  expect(await rejection(traced.request("x", () => Promise.reject(thrown)))).toBe(thrown);
  const { attributes, status, events } = span("holdfast.hold");
  expect(events).toEqual([]);
  expect(status).toEqual({ code: ERROR, message: "its own" });
  expect(attributes).toMatchObject({ "error.type": "TypeError", "holdfast.outcome": "released" });
});

test.for([
  { thrown: "a string", message: "a string" },
  { thrown: { name: 7, message: 404 }, message: "404" },
  { thrown: Object.create(null), message: "an unreadable error" },
])("a thrown value that is no error is recorded as $message", async ({ thrown, message }) => {
  const { traced, span } = watching();

  await rejection(traced.request("x", () => Promise.reject(thrown)));

  expect(span("holdfast.hold").status).toEqual({ code: ERROR, message });
});

test("a lock lost during the callback records when, why and after how many renewals", async () => {
  const { traced, rival, clock, network, span } = watching();
  const call = traced.request("x", async () => {
    await new Promise<void>((resolve) => clock.timer(25_000, resolve));
    await rival.forceRelease("x");
    await new Promise<void>((resolve) => clock.timer(25_000, resolve));
  });
  await clock.advance(11_000);
  network.treat = ({ nth }) => (nth === 2 ? { refuses: new Error("LOADING") } : undefined);
  expect(await clock.runUntilSettled(rejection(call))).toMatchObject({ code: "LOST", reason: "taken" });
  const { attributes, events, status } = span("holdfast.hold");
  expect(attributes).toMatchObject({
    "error.type": "LockLostError",
    "holdfast.lost.reason": "taken",
    "holdfast.outcome": "lost",
    "holdfast.renewals": 1,
  });
  expect(
    events.map(({ name, attributes: more }) => [name, more?.["holdfast.operation"] ?? more?.["holdfast.lost.reason"]]),
  ).toEqual([
    ["holdfast.failed", "renew"],
    ["holdfast.lost", "taken"],
  ]);
  expect(status.code).toBe(ERROR);
});

test("renewals are counted with real timers", async () => {
  const { traced, span } = watching({ clock: undefined, ttl: "3s" });
  await traced.request("x", async (lease) => {
    const { expiresAt } = lease;
    await expect.poll(() => lease.expiresAt, { interval: 10 }).toBeGreaterThanOrEqual(expiresAt + 50);
    // The event is emitted after the response that moved the deadline.
    await new Promise((resolve) => setImmediate(resolve));
  });
  expect(span("holdfast.hold").attributes["holdfast.renewals"]).toBeGreaterThanOrEqual(1);
});

test("concurrent calls in one process each have their own spans", async () => {
  const { traced, clock, spans, inCaller } = watching();
  const callers = ["a", "b", "c"].map((who) =>
    inCaller(() =>
      traced.request("x", { wait: "1m", retry: () => 100 }, async () => {
        await new Promise<void>((resolve) => clock.timer(250, resolve));
        return who;
      }),
    ),
  );
  const done = await clock.runUntilSettled(Promise.all(callers));
  for (const { caller } of done) {
    const children = spans().filter((span) => parentOf(span) === idOf(caller));
    expect(children.map(({ name }) => name).sort()).toEqual(["holdfast.hold", "holdfast.wait"]);
  }
  const attempts = spans().flatMap(({ attributes }) => attributes["holdfast.attempts"] ?? []);
  expect(attempts).toEqual([1, 4, 7]);
});

test("without a context manager the same spans are created, but are not active in the callback", async () => {
  useContext(false);
  try {
    const { traced, clock, network, span } = watching();
    network.treat = ({ nth, command }) => (command === "acquire" && nth === 1 ? BLACK_HOLE : undefined);
    await clock.runUntilSettled(traced.request("x", () => {}));
    expect(span("holdfast.wait").attributes).toEqual({ "holdfast.lock.name": "x", "holdfast.outcome": "acquired" });
    expect(span("holdfast.hold").attributes).toMatchObject({ "holdfast.outcome": "released" });
    expect(context.active().getValue(Symbol.for("holdfast call"))).toBeUndefined();
  } finally {
    useContext();
  }
});

test("no span contains a lock token", async () => {
  const { traced, rival, clock, network, spans } = watching({ owner: "me" });
  let token = "";
  network.treat = (call) =>
    call.nth === 1 && call.command === "extend" ? { throws: new Error(`EVAL ${call.args}`) } : undefined;
  const call = traced.request("x", async (lease) => {
    token = lease.token;
    await clock.advance(20_000);
    await rival.forceRelease("x");
  });
  await clock.runUntilSettled(rejection(call));
  const shown = JSON.stringify(spans().map(({ attributes, events, status }) => [attributes, events, status]));
  expect(shown).toContain("holdfast.failed");
  expect(shown).not.toContain(token.slice(0, 23));
});

const nameOf = (span: Span | undefined) => (span as { name?: string } | undefined)?.name;

/** Records the active span for each request. A client's own spans would be children of that span. */
function noting({ network }: Watched): string[] {
  const noted: string[] = [];
  network.treat = ({ command }) => void noted.push(`${command} in ${nameOf(trace.getActiveSpan())}`);
  return noted;
}

test("request: the wait span is active for every command, even after it has ended", async () => {
  const all = watching();
  const noted = noting(all);
  const { clock, traced, inCaller, spans } = all;
  let ended: string[] = [];
  const call = inCaller(() =>
    traced.request("x", async () => {
      await new Promise<void>((resolve) => clock.timer(11_000, resolve));
      ended = spans().map(({ name }) => name);
    }),
  );
  await clock.runUntilSettled(call);
  expect(noted).toEqual(["acquire in holdfast.wait", "extend in holdfast.wait", "release in holdfast.wait"]);
  expect(ended).toEqual(["holdfast.wait"]);
});

test("acquire: the hold span is active only during the release, and the caller's context is unchanged", async () => {
  const all = watching();
  const noted = noting(all);
  const { clock, traced, inCaller } = all;
  let after: unknown;
  const { result: lease, caller } = await inCaller(async () => {
    const lease = await traced.acquire("x", { renew: true });
    after = trace.getActiveSpan();
    return lease;
  });
  await clock.advance(11_000);
  await context.with(trace.setSpan(context.active(), caller as unknown as Span), () => lease.release());
  expect(after).toBe(caller);
  expect(noted).toEqual(["acquire in holdfast.wait", "extend in holdfast.wait", "release in holdfast.hold"]);
});

test("spans started by the callback are children of the hold span, including with wrap and a decorator", async () => {
  const { traced, tracer, spans } = watching();
  const work = async () => {
    await Promise.resolve();
    tracer.startSpan("work").end();
  };
  await traced.request("request", work);
  await traced.wrap(work, { name: "wrap" })();
  await locked({ name: "decorator", locks: traced })(work, { kind: "method" } as ClassMethodDecoratorContext)();
  const holds = spans().filter(({ name }) => name === "holdfast.hold");
  const children = spans().filter(({ name }) => name === "work");
  expect(holds.map(({ attributes }) => attributes["holdfast.lock.name"])).toEqual(["request", "wrap", "decorator"]);
  expect(children.map(parentOf)).toEqual(holds.map(idOf));
});

test.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["request with skipIfHeld", (locks) => locks.request("tick", { skipIfHeld: true }, () => 1)],
  ["wrap with skipIfHeld", (locks) => locks.wrap(() => 1, { name: "tick", skipIfHeld: true })()],
  ["wrap with ifAvailable", (locks) => locks.wrap(() => 1, { name: "tick", ifAvailable: true })()],
])("a skipped call has a wait span with outcome busy and no hold span: %s", async (_, call) => {
  const { traced, rival, spans } = watching();
  await rival.acquire("tick");
  expect(await call(traced)).toBeUndefined();
  expect(spans().map(({ name, attributes }) => [name, attributes["holdfast.outcome"]])).toEqual([
    ["holdfast.wait", "busy"],
  ]);
});

test("request: the hold span lasts until the call returns, even if the lock was lost earlier", async () => {
  const { traced, clock, rival, spans, span } = watching();
  let ended: string[] = [];
  const call = traced.request("x", async (lease) => {
    await rival.forceRelease("x");
    expect(await lease.verify()).toBe(false);
    await new Promise<void>((resolve) => clock.timer(5000, resolve));
    ended = spans().map(({ name }) => name);
  });
  await clock.runUntilSettled(rejection(call));
  expect(ended).toEqual(["holdfast.wait"]);
  expect(span("holdfast.hold").events.map(({ name }) => name)).toEqual(["holdfast.lost"]);
});

test("singleFlight: the computation runs in a hold span, and a served caller has only a wait span", async () => {
  const { traced, rival, clock, inCaller, tracer, spans, points } = watching();
  const flight = (compute: () => unknown) => inCaller(() => singleFlight(traced, "x", { keep: "1m" }, compute));
  await rival.acquire("x", { ttl: "1s" });
  const { caller } = await clock.runUntilSettled(flight(() => tracer.startSpan("work").end()));
  await flight(() => tracer.startSpan("never").end());
  const [first, ...others] = spans();
  expect(first?.attributes).toMatchObject({ "holdfast.outcome": "acquired", "holdfast.contended": true });
  expect(others.map(({ name, attributes }) => [name, attributes["holdfast.outcome"]])).toEqual([
    ["work", undefined],
    ["holdfast.hold", "released"],
    ["caller", undefined],
    ["holdfast.wait", "served"],
    ["caller", undefined],
  ]);
  expect([parentOf(first as never), parentOf(others[0] as never)]).toEqual([idOf(caller), idOf(others[1] as never)]);
  expect((await points()).map(({ name }) => name)).toContain("holdfast.hold.duration");
});

test("cached: a miss and a refresh have a hold span each, and the cooldown has no span", async () => {
  const { traced, clock, spans } = watching();
  const get = () => cached(traced, "x", { keep: "1s", stale: "1m" }, () => "rates");
  await get();
  await clock.advance("2s");

  await get();
  await clock.advance("10s");

  expect(spans().map(({ attributes }) => attributes["holdfast.outcome"])).toEqual([
    ...["acquired", "released"],
    "served",
    ...["acquired", "released"],
  ]);
});

test("singleFlight: a failed computation is recorded on the hold span, and its error is rethrown unchanged", async () => {
  const { traced, span } = watching();
  const broken = new Error("broken");
  expect(await rejection(singleFlight(traced, "x", { keep: "1m" }, () => Promise.reject(broken)))).toBe(broken);
  expect(span("holdfast.hold").status).toEqual({ code: ERROR, message: "broken" });
});

test("runScheduled: the job runs in a hold span, and a duplicate has only a wait span", async () => {
  const { traced, tracer, spans } = watching();
  const job = () => tracer.startSpan("work").end();

  await runScheduled(traced, "x", { cron: "0 * * * *" }, job);
  await runScheduled(traced, "x", { cron: "0 * * * *" }, job);

  expect(spans().map(({ name, attributes }) => [name, attributes["holdfast.outcome"]])).toEqual([
    ["holdfast.wait", "acquired"],
    ["work", undefined],
    ["holdfast.hold", "released"],
    ["holdfast.wait", "busy"],
  ]);
});

test("schedule: each run has its own spans, and its job gets the scheduled time", async () => {
  const { traced, clock, spans } = watching();
  const start = clock.now();
  const times: number[] = [];
  const stopped = schedule(traced, "x", { cron: "30 * * * *" }, ({ at }) => times.push(+at - start));

  await clock.advance("2h");
  await clock.runUntilSettled(Promise.all([traced.close(), stopped]));

  const run = [
    ["holdfast.wait", "acquired"],
    ["holdfast.hold", "released"],
  ];
  expect(spans().map(({ name, attributes }) => [name, attributes["holdfast.outcome"]])).toEqual([...run, ...run]);
  expect(times).toEqual([1_800_000, 5_400_000]);
});

test("respond: the callback runs in the hold span, which lasts until the body ends", async () => {
  const { traced, clock, span, spans } = watching();
  const { readable, writable } = new TransformStream();
  let during: Span | undefined;
  const response = await clock.runUntilSettled(
    respond(traced, "chat", () => {
      during = trace.getActiveSpan();
      return new Response(readable);
    }),
  );
  expect(spans().map(({ name }) => name)).toEqual(["holdfast.wait"]);
  await writable.close();
  await response.text();
  const hold = span("holdfast.hold");
  expect(during?.spanContext().spanId).toBe(idOf(hold));
  expect([hold.attributes["holdfast.outcome"], hold.status.code]).toEqual(["released", UNSET]);
});

test("respond: the hold span fails if the body outlasts drain", async () => {
  const { traced, clock, span } = watching();
  const response = await clock.runUntilSettled(respond(traced, "chat", () => new Response(new ReadableStream())));
  await response.body?.cancel();
  await clock.advance(30_000);
  const hold = span("holdfast.hold");
  expect([hold.attributes["holdfast.outcome"], hold.status.code]).toEqual(["released", ERROR]);
});

test.for(["text", 42, { status: 404 }])("a traced callback can throw %j", async (thrown) => {
  const { traced, span } = watching();

  expect(await rejection(traced.request("x", () => Promise.reject(thrown)))).toBe(thrown);
  expect(span("holdfast.hold").attributes["error.type"]).toBe("_OTHER");
});

test.each([
  ["failed", "RangeError", ERROR],
  ["aborted", undefined, UNSET],
])("singleFlight: only the reason of its signal counts as an abort: %s", async (outcome, type, code) => {
  const { traced, rival, span } = watching();
  await singleFlight(rival, "x", { keep: "1m" }, () => 1);
  const error = new RangeError("the key has changed");
  const signal = outcome === "aborted" ? AbortSignal.abort(error) : undefined;
  const options = { keep: "1m", signal, decode: () => Promise.reject(error) };

  expect(await rejection(singleFlight(traced, "x", options, () => 2))).toBe(error);

  const { attributes, status } = span("holdfast.wait");
  expect([attributes["holdfast.outcome"], attributes["error.type"], status.code]).toEqual([outcome, type, code]);
  expect(status.message).toBeUndefined();
});
