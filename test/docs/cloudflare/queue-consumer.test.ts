/** Runs the queue consumer of docs/tasks/queues.md in workerd, on Durable Objects. */
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample } from "../../support/docs/worker-samples.ts";

test.each([
  ["after the callback", "", { acked: [], retried: ["a1"] }],
  ["in the callback", ".then(() => message.ack())", { acked: ["a1"], retried: [] }],
])("a queue consumer that loses its lock and acknowledges %s", async (_, ack, expected) => {
  const losesLock = `locks.forceRelease("customer:a")${ack}`;
  const code = findSample("docs/tasks/queues.md", "async queue(").replace(/handleMessage\(.*\)/, losesLock);
  const { deliver } = await startSample(withWorkerLocks(code));

  expect(await deliver("a1")).toEqual(expected);
});
