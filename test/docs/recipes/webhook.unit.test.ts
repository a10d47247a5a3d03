/** Runs the webhook handler of docs/tasks/fencing.md while the payment provider fails or other code pays too. */
import { expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service } from "./service.ts";

const PAID = { value: "receipt" };
const twiceWithOneKey = Array(2).fill({ idempotencyKey: "charge:42" });

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const provider = service(app, ...replies);
  const receipts = new Map();
  const functions = sampleBody("docs/tasks/fencing.md", "function webhook(").replace(/await Promise.all.*/, "");
  const run = (code: string, ms?: number) => app.run(functions + code, { receipts, charge: provider.call }, ms);
  return { provider, receipts, run, deliver: (ms?: number) => run("return (await webhook(42)).status;", ms) };
}

test("if the provider hangs, a delivery a minute later charges with the same idempotency key", async () => {
  const { provider, deliver } = setUp(HANGS, PAID);
  const first = await deliver(MINUTE + 1000);
  expect([first.value, (await deliver()).value]).toEqual([503, 200]);
  expect(provider.calls).toMatchObject(twiceWithOneKey);
});

test("a failure that is not thrown is saved as a receipt", async () => {
  const { receipts, deliver } = setUp(REJECTED, PAID);
  expect([(await deliver()).value, (await deliver()).value]).toEqual([200, 200]);
  expect(receipts.get(42)).toEqual(REJECTED.value);
});

test("a deploy causes a 503, and the next delivery charges with the same idempotency key", async () => {
  const { provider, deliver } = setUp({ ...PAID, ms: 20_000 }, PAID);
  const first = await deliver();
  first.close();
  const second = await deliver();
  expect([first.value, second.value]).toEqual([503, 200]);
  expect(provider.calls).toMatchObject(twiceWithOneKey);
});

test.each([
  ["with the lock", 1, 'await locks.request("invoice:42", (lease) => chargeOnce(42, lease));'],
  ["without the lock", 2, "await chargeOnce(42, new AbortController());"],
])("if other code pays the invoice %s, the number of charges is %i", async (_, charges, adminPage) => {
  const { provider, run, deliver } = setUp({ ...PAID, ms: 3000 });
  await deliver();
  expect((await run(adminPage, 10_000)).state).toBe("ended");
  expect(provider.calls).toHaveLength(charges);
});
