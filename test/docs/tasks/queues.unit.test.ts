/** Runs the consumers of docs/tasks/queues.md, with stand-ins for the queues, while their work fails. */
import { describe, expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

/** Each `deliver` hands the consumer one job of the same customer, and returns "done" or "retry". */
const CONSUMERS = [
  {
    queue: "BullMQ",
    work: "charge",
    deliver: `const job = { id: "1", data: { customer: 7 }, moveToDelayed() {} };
      return processJob(job).then(() => "done", () => "retry");`,
    file: "invoice-worker.ts",
  },
  {
    queue: "Cloudflare Queues",
    work: "handleMessage",
    deliver: `return new Promise((resolve) => {
        const message = { body: { customer: 7 }, ack: () => resolve("done"), retry: () => resolve("retry") };
        worker.queue({ messages: [message] }, {}, { waitUntil() {} });
      });`,
    file: "consumer.ts",
  },
];

class Worker {
  on(): void {}
}

describe.each(CONSUMERS)("$queue", ({ work, deliver, file }) => {
  function setUp(...replies: Reply[]) {
    const app = new SimulatedApp();
    const other = service(app, ...replies);
    const own = { [work]: other.call, Worker, DelayedError: Error };
    const sample = sampleBody(file) + deliver;
    return { app, other, run: (ms?: number) => app.run(sample, own, ms) };
  }

  test("a job that hangs is retried after 15 minutes, and the customer's next job runs", async () => {
    const { other, run } = setUp(HANGS, {});
    const first = await run(15 * MINUTE + 1000);
    expect([first.value, (await run()).value, other.mostAtOnce]).toEqual(["retry", "done", 1]);
  });

  test("a job of five minutes succeeds, and keeps the next one out although it ignores its signal", async () => {
    const { other, run } = setUp({ ms: 5 * MINUTE, ignoresSignal: true }, {});
    const first = await run(2 * MINUTE);
    const second = await run(4 * MINUTE);
    expect([first.value, second.value, other.mostAtOnce]).toEqual(["done", "retry", 1]);
  });

  test("the customer's next job runs after a crash", async () => {
    const { app, run } = setUp(HANGS, {});
    (await run()).kill();
    await app.clock.advance(30_000);
    expect((await run()).value).toBe("done");
  });

  test("a job that a deploy stops is retried", async () => {
    const { app, other, run } = setUp({ ms: 30_000 }, {});
    const first = await run();
    first.close();
    await app.clock.advance(1000);
    const second = await run();
    expect([first.value, second.value, other.mostAtOnce]).toEqual(["retry", "done", 1]);
  });
});

test("a job and the payment of Run work once give one invoice the same idempotency key", async () => {
  const charge = vi.fn(async (_: { idempotencyKey: string }) => "receipt");
  const program = `${sampleBody("invoice-worker.ts")}${sampleBody("payments.ts")}
    await processJob({ data: { customer: 7, invoice: 42 } });
    await payInvoice(42);`;

  await new SimulatedApp().run(program, { charge, Worker, receipts: new Map() });

  expect(charge.mock.calls.map(([{ idempotencyKey }]) => idempotencyKey)).toEqual(["charge:42", "charge:42"]);
});

test("a batch of twelve customers is handled five at a time", async () => {
  const app = new SimulatedApp();
  const handler = service(app);
  const ack = vi.fn();
  const messages = Array.from({ length: 24 }, (_, index) => ({ body: { customer: index % 12 }, ack }));

  const program = `${sampleBody("consumer.ts")} await worker.queue({ messages });`;
  await app.run(program, { messages, handleMessage: handler.call }, MINUTE);

  expect(handler.mostAtOnce).toBe(5);
  expect(ack).toHaveBeenCalledTimes(24);
});

test("a Workflow's lock outlasts a deploy between its steps", async () => {
  const app = new SimulatedApp();
  const step = { do: (_name: string, callback: () => unknown) => callback() };
  const event = { workflowName: "publish", instanceId: "a", payload: { site: 7 } };
  const program = `${sampleBody("publish.js").replace("export class", "class")} await new Publish().run(event, step);`;

  const run = await app.run(program, {
    WorkflowEntrypoint: class {},
    step,
    event,
    buildSite: () => new Promise(() => {}),
  });
  run.close();
  await app.clock.advance(MINUTE);

  expect((await app.run('return (await locks.query("site:7")).held;')).value).toBe(true);
});
