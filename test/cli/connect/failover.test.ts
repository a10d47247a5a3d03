import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startReplicatedPair } from "../../support/servers/redis-replica.ts";
import { holdfast, runInSharedProcess, start, startsProcesses } from "../support.ts";
import { FAULTS, startEndpoint } from "./failover.ts";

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

test("with --no-fence, a request that was only delayed does not leave the lock held", async () => {
  const redis = await startRedis();
  const slowPath = await startTcpProxy(redis.port);
  const endpoint = await startTcpProxy(slowPath.port);
  onTestFinished(() => Promise.all([endpoint.close(), slowPath.close()]).then(redis.stop));
  await sendOnce(redis.url, "SET", "lock:job", "other", "PX", "60000");
  const options = ["--no-fence", "--timeout", "1500ms", "--wait", "30s"];
  const running = start(["run", "job", "--redis", endpoint.url, ...options, "--", "true"]);
  await running.says("waiting");

  // A new connection would overtake the requests on the first one.
  slowPath.blackhole(true, "requests");
  endpoint.point(redis.port);
  await running.says("Retrying");
  await sendOnce(redis.url, "DEL", "lock:job");
  await Promise.race([running.finished, sleep(1500)]);
  slowPath.blackhole(false);

  expect(await running.finished).toMatchObject({ code: 0 });
  await expect.poll(() => slowPath.connections).toBe(0);
  expect(await sendOnce(redis.url, "EXISTS", "lock:job")).toBe("0");
  expect(endpoint.accepted).toBe(1);
});

test("a URL that leads to a replica is reported as READONLY, and nothing is left to release", async () => {
  const { replica, stop } = await startReplicatedPair();
  onTestFinished(stop);
  const there = ["--redis", replica.url];

  const runBoth = (wait: string) =>
    Promise.all([
      holdfast(["run", "job", ...there, "--wait", wait, "--", "true"]),
      holdfast(["lock", "job", ...there, "--wait", wait, "--no-fence"]),
    ]);

  for (const { code, stderr } of await runBoth("0")) {
    expect(code).toBe(3);
    for (const line of stderr.trim().split("\n")) expect(line).toContain("READONLY");
  }

  // A wait only leaves its last attempt about 10 ms. If that is not enough, the CLI rightly warns that it may hold the lock.
  for (const { code, stderr } of await runBoth("2s")) {
    expect(code).toBe(3);
    expect(stderr).toContain("READONLY");
    for (const line of stderr.trim().split("\n")) expect(line).toMatch(/READONLY|may have been acquired/);
  }

  const { code, stdout } = await runInSharedProcess(["doctor", ...there]);
  expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining("READONLY") });
});
