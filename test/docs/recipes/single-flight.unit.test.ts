/** Runs the recipes of docs/tasks/cache.md while their service fails, their process is deployed or data changes. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service, withoutLock } from "./service.ts";

const PAGE = "docs/tasks/cache.md";

/** `call` runs the example in a new instance, with a service called `name` that gives these replies. */
function setUp(sample: string, name: string, ...replies: Reply[]) {
  const app = new SimulatedApp();
  const other = service(app, ...replies);
  return { app, other, call: (ms?: number, code = sample) => app.run(code, { [name]: other.call }, ms) };
}

describe("the cache stampede", () => {
  const sample = `${sampleBody(PAGE, "fetchRates(")}return rates;`;
  const [OLD, NEW] = [{ USD: 1 }, { USD: 2 }];
  const cache = (...replies: Reply[]) => setUp(sample, "fetchRates", ...replies);

  test.each([false, true])("serves a waiter if the service hangs (ignoring the signal: %s)", async (ignoresSignal) => {
    const { call } = cache({ ...HANGS, ignoresSignal }, { ms: 15_000, value: NEW });
    await call();
    expect((await call(2 * MINUTE)).value).toEqual(NEW);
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

  test("drops a result that was being computed when other code changed the data and invalidated it", async () => {
    const { call } = cache({ ms: 5000, value: OLD }, { value: NEW });
    await call();
    expect((await call(10_000, sampleBody(PAGE, "deleteResult("))).state).toBe("ended");
    expect((await call()).value).toEqual(NEW);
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

describe("sending an email once", () => {
  const SENT = { value: { error: null } };
  const mail = (...replies: Reply[]) => setUp(sampleBody(PAGE, "sendMail("), "sendMail", ...replies);
  const twiceWithOneKey = Array(2).fill({ idempotencyKey: "receipt:order-42" });

  test("sends it again with the same idempotency key if the provider hangs", async () => {
    const { call, other } = mail(HANGS, SENT);
    await call();
    expect((await call(2 * MINUTE)).state).toBe("ended");
    expect(other.calls).toEqual(twiceWithOneKey);
  });

  test("does not count a rejected email as sent", async () => {
    const { call, other } = mail(REJECTED, SENT);
    const states = [(await call()).state, (await call()).state, (await call()).state];
    expect(states).toEqual([new Error("Too many requests"), "ended", "ended"]);
    expect(other.calls).toHaveLength(2);
  });

  test("sends it again with the same idempotency key after a deploy", async () => {
    const { call, other } = mail({ ...SENT, ms: 5000 }, SENT);
    (await call()).close();
    expect((await call(10_000)).state).toBe("ended");
    expect(other.calls).toEqual(twiceWithOneKey);
  });

  test("does not depend on the format of the provider's response", async () => {
    const circular: Record<string, unknown> = { error: null };
    circular.request = circular;
    const { call, other } = mail({ value: circular });
    expect([(await call()).state, (await call()).state]).toEqual(["ended", "ended"]);
    expect(other.calls).toHaveLength(1);
  });
});

describe("running once more after the last trigger", () => {
  const sync = (...replies: Reply[]) => setUp(sampleBody(PAGE, "syncShop("), "syncShop", ...replies);

  test("is not a debounce: it drops the newest payload, but reads the newest data", async () => {
    const app = new SimulatedApp();
    const runs: { payload: number; currentVersion: number }[] = [];
    let currentVersion = 0;

    for (const payload of [1, 2, 3, 4, 5]) {
      currentVersion = payload;
      async function syncShop(): Promise<void> {
        runs.push({ payload, currentVersion });
        await app.sleep(10_000);
      }
      await app.run(sampleBody(PAGE, "syncShop("), { syncShop });
    }
    await app.clock.advance(MINUTE);

    expect(app.states).toEqual(Array(5).fill("ended"));
    expect(runs.map((run) => run.currentVersion)).toEqual([1, 5]);
    expect(runs.map((run) => run.payload)).not.toContain(5);
  });

  test("aborts a run that hangs, and then runs for the next trigger", async () => {
    const { call, other } = sync(HANGS, {});
    await call();
    expect((await call(3 * MINUTE)).state).toBe("ended");
    expect([other.calls.length, other.mostAtOnce]).toEqual([2, 1]);
  });

  test("counts a failure that is not thrown as the run of all waiting triggers", async () => {
    const { app, call, other } = sync({ ms: 5000 }, REJECTED, {});
    for (let trigger = 0; trigger < 3; trigger++) await call();
    await app.clock.advance(MINUTE);
    expect(app.states).toEqual(Array(3).fill("ended"));
    expect(other.calls).toHaveLength(2);
  });

  test("stops its run in a deploy, so that the next one does not overlap", async () => {
    const { call, other } = sync({ ms: 20_000 });
    (await call()).close();
    expect((await call(MINUTE)).state).toBe("ended");
    expect(other.mostAtOnce).toBe(1);
  });

  test("loses a trigger whose only waiter is deployed", async () => {
    const { app, call, other } = sync({ ms: 20_000 });
    await call();
    (await call()).close();
    await app.clock.advance(MINUTE);
    expect(app.states).toMatchObject(["ended", { code: "CLOSED" }]);
    expect(other.calls).toHaveLength(1);
  });

  test("does not exclude a sync that is started without the lock", async () => {
    const { call, other } = sync({ ms: 20_000 });
    await call();
    await call(1000, withoutLock("syncShop"));
    expect(other.mostAtOnce).toBe(2);
  });

  test("never reads the result of an earlier run, whatever its format", async () => {
    const { call, other } = sync();
    const unreadable =
      'await singleFlight(locks, "sync:shop-7", { keep: "1m", encode: () => "{", decode: String }, String);';
    expect((await call(1000, unreadable)).state).toBe("ended");
    expect((await call()).state).toBe("ended");
    expect(other.calls).toHaveLength(1);
  });
});
