/** Delivers events as real senders do to the webhook sample of docs/tasks/take-turns.md. */
import { expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { MINUTE } from "./service.ts";

const HOUR = 60 * MINUTE;
const SAMPLE = sampleBody("docs/tasks/take-turns.md", "idempotencyKey");

/** The sample has literals, so this fills in the event's ID wherever it uses one. */
const handlerFor = (eventId: string): string => SAMPLE.replaceAll(/evt_\w+/g, eventId);

/** An application whose payment provider forgets an idempotency key after a day. */
function setUp() {
  const app = new SimulatedApp();
  const chargedAt = new Map<string, number>();
  const charges: number[] = [];

  async function charge({ invoice, idempotencyKey }: { invoice: number; idempotencyKey: string }): Promise<void> {
    const keyAge = app.clock.now() - (chargedAt.get(idempotencyKey) ?? -Infinity);
    if (keyAge < 24 * HOUR) return;

    chargedAt.set(idempotencyKey, app.clock.now());
    charges.push(invoice);
    await app.sleep(5000);
  }

  return { app, charges, run: (code: string, ms: number, values = {}) => app.run(code, { charge, ...values }, ms) };
}

test.each([
  { gap: "a second", ms: 1000 },
  { gap: "three days", ms: 72 * HOUR },
])("two events for one invoice, $gap apart, charge it once", async ({ ms }) => {
  const { app, charges, run } = setUp();

  await run(handlerFor("evt_1"), ms);
  await run(handlerFor("evt_2"), MINUTE);

  expect(app.states).toEqual(["ended", "ended"]);
  expect(charges).toEqual([42]);
});

test("a second event does not repeat a charge whose process has crashed", async () => {
  const { charges, run } = setUp();
  (await run(handlerFor("evt_1"), 1000)).kill();

  const second = await run(handlerFor("evt_2"), 2 * MINUTE);

  expect(second.state).toBe("ended");
  expect(charges).toEqual([42]);
});

test("one event that reaches two handlers runs the work of both", async () => {
  const { charges, run } = setUp();
  let refunds = 0;
  const refundHandler = handlerFor("evt_1").replaceAll("charge", "refund");

  await run(handlerFor("evt_1"), MINUTE);
  await run(refundHandler, MINUTE, { refund: () => refunds++ });

  expect({ charges, refunds }).toEqual({ charges: [42], refunds: 1 });
});
