/** Runs the recipes of docs/tasks/cache.md while their service fails, their process is deployed or data changes. */
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { cached } from "../../../src/single-flight.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const PAGE = "docs/tasks/cache.md";

/** `call` runs the example in a new instance, with a service called `name` that gives these replies. */
function setUp(sample: string, name: string, ...replies: Reply[]) {
  const app = new SimulatedApp();
  const other = service(app, ...replies);
  function timeout(ms: number): AbortSignal {
    const controller = new AbortController();
    app.clock.timer(ms, () => controller.abort(new DOMException("Timed out", "TimeoutError")));
    return controller.signal;
  }
  const scope = { [name]: other.call, AbortSignal: { timeout } };
  return { app, other, call: (ms?: number, code = sample) => app.run(code, scope, ms) };
}

describe("the cache stampede", () => {
  const sample = `${sampleBody("rates.ts")}return getRates("EUR");`;
  const [OLD, NEW] = [{ USD: 1 }, { USD: 2 }];
  const cache = (...replies: Reply[]) => setUp(sample, "fetchRates", ...replies);

  test.each([false, true])("serves a waiter if the service hangs (ignoring the signal: %s)", async (ignoresSignal) => {
    const { call } = cache({ ...HANGS, ignoresSignal }, { ms: 8000, value: NEW });
    await call();
    expect((await call(2 * MINUTE)).value).toEqual(NEW);
  });

  test("computes once for twenty callers, and again for another currency", async () => {
    const { call, other } = cache({ value: OLD }, { value: NEW });
    for (let callers = 0; callers < 20; callers++) await call(0);

    expect((await call()).value).toEqual(OLD);
    expect((await call(1000, sample.replace('"EUR"', '"GBP"'))).value).toEqual(NEW);
    expect(other.calls).toHaveLength(2);
  });

  test("serves the waiters after a crash", async () => {
    const { call } = cache(HANGS, { ms: 8000, value: NEW });
    (await call()).kill();
    expect((await call(MINUTE)).value).toEqual(NEW);
  });

  test("caches a failure that is not thrown", async () => {
    const { call } = cache(REJECTED, { value: NEW });
    await call();
    expect((await call()).value).toEqual(REJECTED.value);
  });

  test("serves both the holder and a waiter in a deploy", async () => {
    const { app, call } = cache({ ms: 8000, value: OLD }, { value: NEW });
    const [old, waiter] = [await call(), await call()];

    old.close();
    await app.clock.advance(7000);

    expect([old.value, waiter.value]).toEqual([OLD, NEW]);
  });

  test("stops serving a withdrawn result once the source returns null", async () => {
    const { app, call } = cache({ value: OLD }, { value: null });
    await call();
    await app.clock.advance(MINUTE);

    expect([(await call()).value, (await call()).value]).toEqual([OLD, null]);
  });

  test.each([":v1:", ":v2:"])("invalidates a result that is being computed, in version %s", async (version) => {
    const { call } = cache({ ms: 5000, value: OLD }, { value: NEW });
    const edited = sample.replace(":v1:", version);
    const invalidate = `${sampleBody(PAGE, "deleteResult(")}return invalidateRates("EUR");`;
    await call(1000, edited);
    expect((await call(10_000, edited.replace('return getRates("EUR");', invalidate))).state).toBe("ended");
    expect((await call(1000, edited)).value).toEqual(NEW);
  });

  test("does not serve the old format to a release that changes the version in the name", async () => {
    const { call } = cache({ value: OLD }, { value: { rates: NEW } });
    await call();
    expect((await call(1000, sample.replace(":v1:", ":v2:"))).value).toEqual({ rates: NEW });
    expect((await call()).value).toEqual(OLD);
  });

  test("computes once after a change of the encryption key", async () => {
    const { call, other } = cache({ value: OLD }, { value: NEW });
    const encode = "encode: (value) => 'new key' + JSON.stringify(value)";
    const decode = "decode: async (text) => JSON.parse(text.split('new key')[1])";
    const next = sample.replace("{ keep:", `{ ${encode}, ${decode}, keep:`);
    await call();

    expect([(await call(1000, next)).value, (await call(1000, next)).value]).toEqual([NEW, NEW]);
    expect(other.calls).toHaveLength(2);
  });
});

test("the test of a refresh passes", async () => {
  const register = vi.fn();
  const scope = { createLocks, memory, cached, expect, vi, afterEach: onTestFinished, test: register };
  await new AsyncFunction(...Object.keys(scope), sampleBody("refresh.test.ts"))(...Object.values(scope));

  await register.mock.lastCall?.[1]();

  expect.assertions(2);
});
