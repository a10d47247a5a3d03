import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { startNat } from "../../support/network/nat.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { startReplica, untilReplicating } from "../../support/servers/redis-replica.ts";
import { startInProject } from "../project.ts";
import { ownRedis, start, startProxyTo, startsProcesses } from "../support.ts";
import { FAULTS, startEndpoint } from "./failover.ts";

startsProcesses();

const SETTINGS = [
  { flags: [], seconds: 31 },
  { flags: ["--ttl", "18s"], seconds: 19 },
];

test.for(FAULTS.flatMap((fault) => SETTINGS.map((settings) => ({ fault, ...settings }))))(
  "run keeps its lock for longer than the TTL after a failover from a $fault primary, with $flags",
  { timeout: 120_000 },
  async ({ fault, flags, seconds }) => {
    const { url, replicaUrl, failOver } = await startEndpoint();
    const running = start(["run", "job", "--redis", url, ...flags, "--", "sh", "-c", `echo up; sleep ${seconds}`]);
    await running.says("up");

    await failOver(fault);
    expect(await running.finished).toMatchObject({ code: 0, stderr: "" });
    expect(await sendOnce(replicaUrl, "EXISTS", "lock:job")).toBe("0");
  },
);

test.for(FAULTS)("a waiting lock follows a failover from a %s primary", { timeout: 120_000 }, async (fault) => {
  const { url, replicaUrl, failOver } = await startEndpoint();
  await sendOnce(url, "SET", "lock:job", "other", "PX", "60000");
  const running = start(["lock", "job", "1m", "--redis", url, "--wait", "40s"]);
  await expect.poll(() => sendOnce(url, "INFO", "commandstats")).toContain("cmdstat_eval");

  await failOver(fault);
  await sendOnce(replicaUrl, "DEL", "lock:job");
  const { code, stdout } = await running.finished;
  expect(code).toBe(0);
  expect(await sendOnce(replicaUrl, "GET", "lock:job")).toBe(stdout.trim());
});

test("run keeps its lock when Redis stalls through two renewals", { timeout: 120_000 }, async () => {
  const redis = await ownRedis();
  const running = start(["run", "job", "--redis", redis.url, "--", "sh", "-c", "echo up; sleep 31"]);
  await running.says("up");

  await redis.kill("SIGSTOP");
  await sleep(21_000);
  await redis.kill("SIGCONT");
  expect(await running.finished).toMatchObject({ code: 0, stderr: "" });
});

// With the shorter TTL, a renewal has 4.6 seconds before the command is terminated.
test.for([
  { flags: [], seconds: 11, code: 0 },
  { flags: ["--replicas", "1"], seconds: 11, code: 114 },
  { flags: ["--replicas", "1"], seconds: 18, code: 0 },
])(
  "on a silent connection, run with a short --timeout, $flags and a TTL of $seconds seconds exits with $code",
  { timeout: 120_000 },
  async ({ flags, seconds, code }) => {
    const primary = await ownRedis("--repl-diskless-sync-delay", "0");
    const replica = await startReplica(primary);
    onTestFinished(() => replica.stop());
    await untilReplicating(primary);

    const proxy = await startProxyTo(primary.url);
    const options = ["--redis", proxy.url, "--ttl", `${seconds}s`, "--timeout", "2s", ...flags];
    const running = start(["run", "job", ...options, "--", "sh", "-c", `echo up; sleep ${seconds}`]);
    await running.says("up");

    proxy.forget();
    expect(await running.finished).toMatchObject({ code });
  },
);

/** A real NAT waits for four minutes or more. This is enough for the drivers, which send a probe within a minute. */
const NAT_TIMEOUT = 70_000;
const JOB_SECONDS = 80;

test.concurrent.for(["pg", "postgres"])(
  "with %s, run releases a lock with a long TTL behind a NAT that forgets idle connections",
  { timeout: 240_000 },
  async (driver, { onTestFinished }) => {
    const server = await startPostgres();
    onTestFinished(() => server.stop());
    const nat = await startNat(server.url, NAT_TIMEOUT);
    onTestFinished(() => nat.close());
    const words = ["run", "job", "--database", nat.url, "--ttl", "30m", "--", "/bin/sleep", `${JOB_SECONDS}`];

    const { finished } = startInProject(`node_modules/${driver}`, words, {});

    expect(await finished).toMatchObject({ code: 0, stderr: "" });
  },
);
