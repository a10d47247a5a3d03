/** Runs the consumers of docs/tasks/queues.md, with stand-ins for the queues, while their work fails. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service, withoutLock } from "./service.ts";

/** Each `deliver` hands the consumer one job of the same customer, and returns "done" or "retry". */
const CONSUMERS = [
  {
    queue: "BullMQ",
    work: "charge",
    deliver: `const job = { id: "1", data: { customer: 7 }, moveToDelayed() {} };
      return processJob(job).then(() => "done", () => "retry");`,
    part: "new Worker(",
  },
  {
    queue: "Cloudflare Queues",
    work: "handleMessage",
    deliver: `return new Promise((resolve) => {
        const message = { body: { customer: 7 }, ack: () => resolve("done"), retry: () => resolve("retry") };
        worker.queue({ messages: [message] }, {}, { waitUntil() {} });
      });`,
    part: "async queue(",
  },
];

class Worker {
  on(): void {}
}

describe.each(CONSUMERS)("$queue", ({ work, deliver, part }) => {
  function setUp(...replies: Reply[]) {
    const app = new SimulatedApp();
    const other = service(app, ...replies);
    const own = { [work]: other.call, Worker, DelayedError: Error, durableObject() {} };
    const sample = sampleBody("docs/tasks/queues.md", part) + deliver;
    return { app, other, run: (ms?: number, code = sample) => app.run(code, own, ms) };
  }

  test("a job that hangs is retried after a minute, and the customer's next job runs", async () => {
    const { other, run } = setUp(HANGS, {});
    const first = await run(MINUTE + 1000);
    expect([first.value, (await run()).value, other.mostAtOnce]).toEqual(["retry", "done", 1]);
  });

  test("a failure that is not thrown counts as done", async () => {
    expect((await setUp(REJECTED).run()).value).toBe("done");
  });

  test("a job that a deploy stops is retried", async () => {
    const { app, other, run } = setUp({ ms: 30_000 }, {});
    const first = await run();
    first.close();
    await app.clock.advance(1000);
    const second = await run();
    expect([first.value, second.value, other.mostAtOnce]).toEqual(["retry", "done", 1]);
  });

  test("work that is started without the lock overlaps a job", async () => {
    const { other, run } = setUp({ ms: 30_000 });
    await run();
    await run(1000, withoutLock(work));
    expect(other.mostAtOnce).toBe(2);
  });
});
