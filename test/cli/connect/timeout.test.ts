import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { keysLike } from "../../support/redis/resp.ts";
import { until } from "../../support/until.ts";
import {
  expectFree,
  fresh,
  holderOf,
  holdfast,
  ownRedis,
  PREFIX,
  type Running,
  runInSharedProcess,
  silentAfter,
  start,
  startProxyTo,
  startsProcesses,
  untilGone,
} from "../support.ts";

startsProcesses();

/** Long enough that the test times out if holdfast waits for the lock to expire. */
const TTL = "10m";
/** Enough to connect on a busy machine. */
const TIMEOUT = ["--timeout", "3s"];
const NOT_RELEASED = "could not be released: Redis did not respond or returned an error. It will expire";
const left = (name: string) => `lock "${name}" ${NOT_RELEASED}`;
const MAYBE_LEFT = `holdfast: lock "it" may have been acquired and ${NOT_RELEASED}`;

test.concurrent("exits with 3 after --timeout if Redis accepts the connection but does not respond", async () => {
  const silent = await startProxyTo();
  silent.blackhole(true);
  const here = ["--redis", silent.url, "--timeout", "500ms"];
  const commands = [
    ["run", "it", ...here, "--wait", "1s", "--", "true"],
    ["lock", "it", ...here],
    ["unlock", "it", "tAAAAAAAAAAAAAAAAAAAAAA", ...here],
    ["status", ...here],
    ["reset", "it", ...here],
  ];
  for (const words of commands) {
    const { code, stdout, stderr } = await runInSharedProcess(words);
    expect({ words, code, stdout }).toEqual({ words, code: 3, stdout: "" });
    expect(stderr).toContain(`${silent.url} (from --redis) is unreachable: no response within 500 ms.`);
  }
  const { code, stdout } = await runInSharedProcess(["doctor", ...here, "--json"]);
  expect(code).toBe(3);
  const findings = [{ check: "reachable", status: "fail", found: "no response within 500 ms" }];
  expect(JSON.parse(stdout).servers[0]).toMatchObject({ reachable: false, findings });
});

test.concurrent("if the backend is unreachable, a --timeout without a unit gets a warning", async () => {
  const silent = await startProxyTo();
  silent.blackhole(true);

  const { code, stderr } = await holdfast(["run", "it", "--redis", silent.url, "--timeout", "10", "--", "true"]);

  expect(code).toBe(3);
  expect(stderr).toContain("--timeout 10 means 10 ms. For seconds, use 10s.");
});

test.concurrent("with --json, the error stays the last event if an acquisition gets no response", async () => {
  const proxy = await startProxyTo(undefined, (bytes) => {
    if (bytes.includes("eval")) proxy.blackhole(true);
  });
  const flags = ["--json", "--redis", proxy.url, "--prefix", PREFIX, "--timeout", "900", "--wait", "0"];

  const { stderr } = await holdfast(["lock", fresh(), "1s", ...flags]);

  expect(JSON.parse(stderr.trim().split("\n").at(-1) ?? "")).toMatchObject({ event: "error", code: 3 });
});

test.concurrent("run retries a reconnect that hangs, and keeps the lock", async ({ expect }) => {
  const way = await startProxyTo();
  const name = fresh();
  const words = ["--timeout", "5s", "--", "sh", "-c", "echo up; read -r _; exit 5"];
  const running = start(["run", name, "--redis", way.url, "--prefix", PREFIX, ...words]);
  await running.says("up");
  const before = way.accepted;
  way.blackhole(true);
  way.cut();
  await expect.poll(() => way.accepted, { message: "it did not try again" }).toBeGreaterThanOrEqual(before + 2);
  way.blackhole(false);
  running.child.stdin?.end("go on\n");
  expect(await running.finished).toMatchObject({ code: 5, stderr: "" });
  await expectFree(name);
});

/** Runs a command and pauses the server before the command exits. `command` is its process ID. */
async function stoppedAtTheEnd(...options: string[]): Promise<{ running: Running; command: number }> {
  const redis = await ownRedis();
  const words = [...options, "--", "sh", "-c", "echo $$; read -r _; exit 5"];
  const running = start(["run", "it", "--redis", redis.url, "--ttl", TTL, ...words]);
  await running.says("\n");
  await redis.kill("SIGSTOP");
  running.child.stdin?.end("go on\n");
  return { running, command: Number(running.out()) };
}

test.concurrent("if the release times out, run warns even with --quiet, and leaves the lock to expire", async () => {
  const { running } = await stoppedAtTheEnd(...TIMEOUT, "--quiet");
  expect(await running.finished).toMatchObject({ code: 5, stderr: expect.stringContaining(left("it")) });
});

test.concurrent("with --json, a failed release is a warning before the last event", async () => {
  const { running } = await stoppedAtTheEnd(...TIMEOUT, "--json");
  const lines = (await running.finished).stderr.trim().split("\n");

  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { event: "acquired" },
    { event: "warning", message: expect.stringContaining(left("it")) },
    { event: "ended", code: 5 },
  ]);
});

test.concurrent("a signal aborts the release, and run exits with the command's code", async () => {
  const { running, command } = await stoppedAtTheEnd("--timeout", "10m", "--quiet");
  const { pid, finished } = running;
  await untilGone([command]);
  // holdfast may not have noticed yet that the command exited. Another signal during its own exit would kill it.
  const timer = setInterval(() => process.kill(pid, "SIGINT"), 4000);
  expect(await finished.finally(() => clearInterval(timer))).toMatchObject({
    code: 5,
    stderr: `holdfast: ${left("it")} after its TTL.\n`,
  });
});

test.concurrent("after a signal, run still releases the lock on a distant server", async () => {
  const { url, client } = await ownRedis();
  const running = start(["run", "it", "--redis", url, "--ttl", TTL, "--timeout", "10m", "--", "sh", "-c", "echo; cat"]);
  await running.says("\n");
  await client.send("CLIENT", "PAUSE", "600000", "WRITE");
  running.child.stdin?.end();
  const isVerifying = async () => String(await client.send("INFO", "clients")).includes("blocked_clients:1");
  await until(isVerifying, "run did not verify its lock");

  // Redis times the rest of the pause, so that a stall of this process cannot lengthen it.
  await client.send("MULTI");
  await client.send("CLIENT", "UNPAUSE");
  await client.send("CLIENT", "PAUSE", "450", "WRITE");
  await client.send("EXEC");
  running.child.kill("SIGINT");

  expect((await running.finished).stderr).toBe("");
  expect(await client.send("GET", "lock:it")).toBeNull();
});

test.concurrent("lock warns and exits with 3 if it can neither print the token nor release the lock", async () => {
  const name = fresh();
  const { url } = await silentAfter("granted");
  const running = start(["lock", name, TTL, "--redis", url, "--prefix", PREFIX, ...TIMEOUT]);
  running.child.stdout?.destroy();
  const { code, stderr } = await running.finished;
  expect(code).toBe(3);
  expect(stderr).toContain(`holdfast: ${left(name)}`);
  expect(stderr).toContain("holdfast: could not write the token to stdout (");
  expect(await holderOf(name)).toMatch(/^t/);
});

test.concurrent("an acquisition that gets no response fails after --wait and warns that the lock may be held", async () => {
  const way = await startProxyTo(undefined, (bytes, direction) => {
    if (direction === "requests" && bytes.includes("eval")) way.blackhole(true);
  });
  const { code, stderr } = await runInSharedProcess([
    "lock",
    "it",
    TTL,
    "--redis",
    way.url,
    ...TIMEOUT,
    "--wait",
    "3s",
  ]);
  expect(code).toBe(3);
  // The client and the library have the same timeout, so either may fire first.
  expect(stderr).toMatch(
    /^holdfast: Could not acquire lock "it"(: Redis did not respond within \d+ ms| on Redis: Command timed out)\. /m,
  );
  expect(stderr).toContain(MAYBE_LEFT);
});

/** Pauses Redis while the CLI is waiting for a held lock, then interrupts the wait. */
async function interrupted(command: string, ...options: string[]) {
  const { url, client } = await ownRedis();
  await client.send("SET", "lock:it", "somebody else's", "PX", "60000");
  const run = command === "run" ? ["--", "sleep", "60"] : [];
  const running = start([command, "it", ...options, "--redis", url, "--wait", "forever", ...run]);
  const asked = async () => /cmdstat_eval(sha)?:calls=/.test(String(await client.send("INFO", "commandstats")));
  await until(asked, "the CLI did not request the lock");
  // One transaction, so that the CLI cannot acquire the free lock before the pause.
  await client.send("MULTI");
  await client.send("DEL", "lock:it");
  await client.send("CLIENT", "PAUSE", "600000", "WRITE");
  await client.send("EXEC");
  const hangs = async () => String(await client.send("INFO", "clients")).includes("blocked_clients:1");
  await until(hangs, "the CLI did not request the lock again");
  running.child.kill("SIGINT");
  return { ...running, client, goOn: () => client.send("CLIENT", "UNPAUSE") };
}

test.concurrent.for([["run"], ["lock", TTL]])(
  "a wait that is interrupted while Redis hangs releases the lock in case it was granted: %s",
  async ([command = "", ...options]) => {
    const { finished, client, goOn } = await interrupted(command, ...options);
    // Let the signal arrive first, because holdfast keeps a lock that is granted before it.
    await sleep(1000);
    await goOn();
    expect(await finished).toMatchObject({ signal: "SIGINT", stdout: "" });
    expect(await client.send("GET", "lock:it")).toBeNull();
  },
);

test.concurrent("cleanup after an interrupted wait gives up after --timeout with a warning, even with --quiet", async () => {
  const { finished } = await interrupted("run", ...TIMEOUT, "--quiet");
  const stderr = expect.stringContaining(MAYBE_LEFT);
  expect(await finished).toMatchObject({ signal: "SIGINT", stderr });
});

test.concurrent.for(["run", "lock"])(
  "a second signal gives the cleanup of %s a moment, regardless of --timeout, and then warns",
  async (command) => {
    const { child, finished } = await interrupted(command, "--timeout", "10m");
    // Two signals in quick succession may be delivered as one.
    const timer = setInterval(() => child.kill("SIGINT"), 500);

    expect(await finished.finally(() => clearInterval(timer))).toMatchObject({
      signal: "SIGINT",
      stderr: expect.stringContaining(MAYBE_LEFT),
    });
  },
);

test.concurrent("after a second signal, the cleanup still releases a lock that a distant server grants", async () => {
  const { child, finished, client, says } = await interrupted("run", "--timeout", "10m");
  await says("stopped waiting");

  // Redis times the rest of the pause, so that a stall of this process cannot lengthen it.
  await client.send("MULTI");
  await client.send("CLIENT", "UNPAUSE");
  await client.send("CLIENT", "PAUSE", "300", "WRITE");
  await client.send("EXEC");
  child.kill("SIGINT");

  expect(await finished).toMatchObject({ signal: "SIGINT", stderr: expect.not.stringContaining(MAYBE_LEFT) });
  // The fencing record shows that the lock was granted.
  expect(await keysLike(client, "*lock:it")).toEqual([`${RECORD_PREFIX}lock:it`]);
});
