import { expect, onTestFinished, test } from "vitest";
import { sendOnce } from "../support/redis/resp.ts";
import { startPair } from "../support/servers/redis-replica.ts";
import { FAULTS, startEndpoint } from "./failover.ts";
import { holdfast, runInSharedProcess, start, startsProcesses } from "./support.ts";

startsProcesses();

test.for(FAULTS)("a waiting run follows a failover from a %s primary", async (fault) => {
  const { url, replicaUrl, failOver } = await startEndpoint();
  await sendOnce(url, "SET", "lock:job", "other", "PX", "60000");
  const times = ["--timeout", "1500ms", "--wait", "20s"];
  const running = start(["run", "job", "--redis", url, ...times, "--", "echo", "ran"]);
  await running.says("waiting");

  await failOver(fault);
  await sendOnce(replicaUrl, "DEL", "lock:job");
  expect(await running.finished).toMatchObject({ code: 0, stdout: "ran\n" });
});

test("a URL that leads to a replica is reported as READONLY, and nothing is left to release", async () => {
  const { replica, stop } = await startPair();
  onTestFinished(stop);
  const there = ["--redis", replica.url];

  for (const { code, stderr } of await Promise.all([
    holdfast(["run", "job", ...there, "--wait", "2s", "--", "true"]),
    holdfast(["lock", "job", ...there, "--wait", "2s", "--no-fence"]),
  ])) {
    expect(code).toBe(3);
    for (const line of stderr.trim().split("\n")) expect(line).toContain("READONLY");
  }

  const { code, stdout } = await runInSharedProcess(["doctor", ...there]);
  expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining("READONLY") });
});
