import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { startWorker } from "./worker.ts";

test("the Upstash Worker serves concurrent requests one at a time", async () => {
  const steps: string[] = [];
  const { fetchText } = await startWorker(async () => {
    steps.push("start");
    await sleep(100);
    steps.push("end");
  });
  expect(await Promise.all([fetchText("/"), fetchText("/")])).toEqual(["200 Synced\n", "200 Synced\n"]);
  expect(steps).toEqual(["start", "end", "start", "end"]);
});
