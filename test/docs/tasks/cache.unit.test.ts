/** Runs the recipes of docs/tasks/cache.md while their service fails, their process is deployed or data changes. */
import { describe, expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const PAGE = "docs/tasks/cache.md";

/** `call` runs the example in a new instance, with a service called `name` that gives these replies. */
function setUp(sample: string, name: string, ...replies: Reply[]) {
  const app = new SimulatedApp();
  const other = service(app, ...replies);
  return { app, other, call: (ms?: number, code = sample) => app.run(code, { [name]: other.call }, ms) };
}

describe("the cache stampede", () => {
  const sample = `${sampleBody("rates.ts")}return getRates("EUR");`;
  const [OLD, NEW] = [{ USD: 1 }, { USD: 2 }];
  const cache = (...replies: Reply[]) => setUp(sample, "fetchRates", ...replies);

  test.each([false, true])("serves a waiter if the service hangs (ignoring the signal: %s)", async (ignoresSignal) => {
    const { call } = cache({ ...HANGS, ignoresSignal }, { ms: 15_000, value: NEW });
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
    const { call } = cache(HANGS, { ms: 15_000, value: NEW });
    (await call()).kill();
    expect((await call(MINUTE)).value).toEqual(NEW);
  });

  test("caches a failure that is not thrown", async () => {
    const { call } = cache(REJECTED, { value: NEW });
    await call();
    expect((await call()).value).toEqual(REJECTED.value);
  });

  test("has a waiter take over in a deploy", async () => {
    const { app, call, other } = cache({ ms: 20_000, value: OLD }, { value: NEW });
    const [old, waiter] = [await call(), await call()];
    old.close();
    await app.clock.advance(2000);
    expect(old.state).toMatchObject({ code: "LOST" });
    expect([waiter.value, other.mostAtOnce]).toEqual([NEW, 1]);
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

  describe("after a change of the encryption key", () => {
    const withOptions = (options: string) => sample.replace("{ keep:", `{ ${options}, keep:`);
    const encode = "encode: (value) => 'new key' + JSON.stringify(value)";
    const decrypt = "async (text) => JSON.parse(text.split('new key')[1])";

    test("rejects every call until keep ends, if decode throws", async () => {
      const { app, call, other } = cache({ value: OLD }, { value: NEW });
      const next = withOptions(`${encode}, decode: ${decrypt}`);
      await call();
      await app.clock.advance(55_000);
      expect((await call(1000, next)).state).toBeInstanceOf(SyntaxError);
      expect(other.calls).toHaveLength(1);
      await app.clock.advance(5000);
      expect((await call(1000, next)).value).toEqual(NEW);
    });

    test("computes once, if decode returns null and accept turns that down", async () => {
      const { call, other } = cache({ value: OLD }, { value: NEW });
      const next = withOptions(`${encode}, decode: (text) => (${decrypt})(text).catch(() => null), accept: Boolean`);
      await call();
      expect([(await call(1000, next)).value, (await call(1000, next)).value]).toEqual([NEW, NEW]);
      expect(other.calls).toHaveLength(2);
    });
  });
});

test.each(["hang", "fail"] as const)(
  "a site responds in 2 s while requests %s, and locks again later",
  async (fault) => {
    const app = new SimulatedApp();
    const sample = `${sampleBody("rates-or-fetch.ts")}await getRates("EUR");`;
    app.outage(100_000, fault);
    app.start(3, sample, () => ({ fetchRates: async () => ({}), console: { warn() {} } }));
    await app.clock.advance(2000);
    expect(app.states).toEqual(Array(3).fill("ended"));

    await app.clock.advance(100_000);
    const fetchRates = vi.fn(() => app.sleep(15_000));
    app.start(3, sample, () => ({ fetchRates }));
    await app.clock.advance(20_000);
    expect(app.states).toEqual(Array(6).fill("ended"));
    expect(fetchRates).toHaveBeenCalledOnce();
  },
);
