/** Runs the webhook and the payment of Run work once with repeated events, failures, crashes and deploys. */
import { describe, expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const DAY = 24 * 60 * MINUTE;

describe("the webhook", () => {
  const SAMPLE = sampleBody("order-webhook.ts");
  const SENT = { value: { error: null } };
  const twiceWithOneKey = Array(2).fill({ idempotencyKey: "receipt:42" });

  function setUp(...replies: Reply[]) {
    const app = new SimulatedApp();
    const mail = service(app, ...replies);
    function deliver({ ms = 1000, order = "42", isPaid = true, code = SAMPLE } = {}) {
      const program = `${code} return (await handleOrderEvent("${order}", ${isPaid})).status;`;
      return app.run(program, { sendMail: mail.call }, ms);
    }
    return { app, mail, deliver };
  }

  test("twenty events at once, and another weeks later, send one email", async () => {
    const { app, mail, deliver } = setUp(SENT);
    for (let events = 0; events < 20; events++) await deliver({ ms: 0 });
    await app.clock.advance(29 * DAY);
    await deliver();

    expect(app.instances.map(({ value }) => value)).toEqual(Array(21).fill(200));
    expect(mail.calls).toHaveLength(1);
  });

  test("an event before the payment does not count as done", async () => {
    const { mail, deliver } = setUp(SENT);
    await deliver({ isPaid: false });
    expect(mail.calls).toHaveLength(0);

    await deliver();
    expect(mail.calls).toHaveLength(1);
  });

  test("another order, and another kind of email, have their own name and key", async () => {
    const { mail, deliver } = setUp(SENT);
    await deliver();
    await deliver({ order: "43" });
    await deliver({ code: SAMPLE.replaceAll("receipt:", "shipped:") });

    expect(mail.calls).toMatchObject(
      ["receipt:42", "receipt:43", "shipped:42"].map((key) => ({ idempotencyKey: key })),
    );
  });

  test("an email that is rejected without a throw does not count as sent", async () => {
    const { mail, deliver } = setUp(REJECTED, SENT);

    expect([await deliver(), await deliver(), await deliver()].map(({ value }) => value)).toEqual([503, 200, 200]);
    expect(mail.calls).toHaveLength(2);
  });

  test("a retry outlasts a crash and an outage, and has the same key", async () => {
    const { app, mail, deliver } = setUp(HANGS, SENT);
    (await deliver()).kill();
    app.outage(100_000);

    expect((await deliver({ ms: 2 * MINUTE })).value).toBe(200);
    expect(mail.calls).toMatchObject(twiceWithOneKey);
  });

  test("with a Worker's wait, it responds with 503 behind a hung duplicate and in an outage", async () => {
    const { app, deliver } = setUp(HANGS);
    const code = SAMPLE.replace('wait: "2m"', 'wait: "10s"');
    await deliver({ code });
    expect((await deliver({ code, ms: 11_000 })).value).toBe(503);

    app.outage(100_000);
    expect((await deliver({ code, ms: 11_000 })).value).toBe(503);
  });

  test("a deploy causes a 503, and the retry has the same key", async () => {
    const { mail, deliver } = setUp({ ...SENT, ms: 20_000 }, SENT);
    const first = await deliver();
    first.close();
    const second = await deliver({ ms: 5000 });

    expect([first.value, second.value]).toEqual([503, 200]);
    expect(mail.calls).toMatchObject(twiceWithOneKey);
  });

  test("slow work that ignores its signal does not overlap a retry", async () => {
    const { mail, deliver } = setUp({ ...SENT, ms: 10 * MINUTE, ignoresSignal: true });
    for (let retries = 0; retries < 6; retries++) await deliver({ ms: 2 * MINUTE });

    expect(mail.calls).toHaveLength(1);
  });

  test("it does not depend on the format of the provider's response", async () => {
    const circular: Record<string, unknown> = { error: null };
    circular.request = circular;

    expect((await setUp({ value: circular }).deliver()).value).toBe(200);
  });
});

describe("the payment", () => {
  const SAMPLE = sampleBody("payments.ts");
  const PAID = { value: "receipt" };

  function setUp(...replies: Reply[]) {
    const app = new SimulatedApp();
    const provider = service(app, ...replies);
    const warn = vi.fn();
    function timeout(ms: number): AbortSignal {
      const controller = new AbortController();
      app.clock.timer(ms, () => controller.abort());
      return controller.signal;
    }
    const scope = { receipts: new Map(), charge: provider.call, console: { warn }, AbortSignal: { timeout } };
    const pay = ({ ms = 1000, invoice = 42, code = SAMPLE, own = {} } = {}) =>
      app.run(`${code} return payInvoice(${invoice});`, { ...scope, ...own }, ms);
    return { app, provider, warn, pay };
  }

  test("twenty callers, and another a year later, receive the receipt of one charge", async () => {
    const { app, provider, pay } = setUp(PAID);
    for (let callers = 0; callers < 20; callers++) await pay({ ms: 0 });
    await app.clock.advance(365 * DAY);
    await pay();

    expect(app.instances.map(({ value }) => value)).toEqual(Array(21).fill("receipt"));
    expect(provider.calls).toHaveLength(1);
  });

  test("with a lock per customer, each invoice still has its own key", async () => {
    const { provider, pay } = setUp(PAID);
    const code = SAMPLE.replace(/`invoice:.*?`/, '"customer:7"');
    expect(code).not.toBe(SAMPLE);
    await pay({ code });
    await pay({ code, invoice: 43 });

    expect(provider.calls).toMatchObject([{ idempotencyKey: "charge:42" }, { idempotencyKey: "charge:43" }]);
  });

  test("the retry after a crash has the same key", async () => {
    const { app, provider, pay } = setUp(HANGS, PAID);
    (await pay()).kill();
    await app.clock.advance(30_000);

    expect((await pay()).value).toBe("receipt");
    expect(provider.calls).toMatchObject(Array(2).fill({ idempotencyKey: "charge:42" }));
  });

  test("a charge that hangs gives up its lock, and the retry has the same key", async () => {
    const { provider, pay } = setUp(HANGS, PAID);
    await pay({ ms: MINUTE });

    expect((await pay()).value).toBe("receipt");
    expect(provider.calls).toMatchObject(Array(2).fill({ idempotencyKey: "charge:42" }));
    expect(provider.mostAtOnce).toBe(1);
  });

  test("a lock that is lost during the charge still returns its receipt", async () => {
    const { app, warn, pay } = setUp({ ...PAID, ms: 10_000 });
    const buyer = await pay();
    buyer.close();
    await app.clock.advance(10_000);

    expect(buyer).toMatchObject({ state: "ended", value: "receipt" });
    expect(warn).toHaveBeenCalledOnce();
  });

  test("the charge does not start once the lock is lost", async () => {
    const { app, provider, pay } = setUp(PAID);

    const { state } = await pay({ own: { receipts: { get: () => app.clock.block(MINUTE) } } });

    expect(state).toMatchObject({ code: "LOST" });
    expect(provider.calls).toEqual([]);
  });

  test("the result of another lost lock is not taken for the receipt", async () => {
    const charge = 'const charge = () => locks.request("card", () => locks.forceRelease("card"));';

    const { state } = await setUp().pay({ code: charge + SAMPLE });

    expect(state).toMatchObject({ code: "LOST", lockName: "card" });
  });
});
