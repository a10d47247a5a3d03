/** Runs the leader election of docs/patterns.md while the leader's service fails or its process is deployed. */
import { expect, test } from "vitest";
import { Fleet, sampleOf } from "../fleet.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service, withoutLock } from "./service.ts";

function setUp(...replies: Reply[]) {
  const fleet = new Fleet();
  const importer = service(fleet, ...replies);
  const sample = sampleOf("docs/patterns.md", "function lead(");
  const start = (ms?: number, code = sample) => fleet.run(code, { batches: [1, 2], importBatch: importer.call }, ms);
  return { fleet, importer, start };
}

test("a leader that hangs is not replaced", async () => {
  const { importer, start } = setUp(HANGS, {});
  await start();
  await start(30 * MINUTE);
  expect(importer.calls).toHaveLength(1);
});

test("the leader carries on after a failure that is not thrown", async () => {
  const { importer, start } = setUp(REJECTED, {});
  expect((await start()).state).toBe("ended");
  expect(importer.calls).toHaveLength(2);
});

test("SIGTERM replaces even a leader that hangs", async () => {
  const { fleet, importer, start } = setUp(HANGS, {});
  (await start()).terminate();
  await start(5000);
  expect(fleet.states).toEqual(["ended", "ended"]);
  expect([importer.calls.length, importer.mostAtOnce]).toEqual([3, 1]);
});

test("close() lets the next leader start while the previous one is still stopping", async () => {
  const { importer, start } = setUp({ ms: MINUTE, ignoresSignal: true });
  const first = await start();
  first.terminate();
  first.close();
  await start(5000);
  expect(importer.mostAtOnce).toBe(2);
});

test("the leader does not exclude an import that is started without the lock", async () => {
  const { importer, start } = setUp({ ms: MINUTE });
  await start();
  await start(1000, withoutLock("importBatch"));
  expect(importer.mostAtOnce).toBe(2);
});
