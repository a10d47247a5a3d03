import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { listProcesses } from "../../../cli/run/processes.ts";
import {
  COMMAND,
  expectFree,
  fresh,
  freshFile,
  graceful,
  HERE,
  holderOf,
  isRunning,
  linesOf,
  ownRedis,
  PREFIX,
  pidsIn,
  type Running,
  shared,
  start,
  startsProcesses,
  stubborn,
  untilGone,
} from "../support.ts";

// These tests assert outcomes, and deadline.test.ts checks when each signal is sent.
// Six tests run concurrently, so the slowest come first.
startsProcesses();

/** A shell with two child processes. All three survive TERM. */
function family(file: string): string[] {
  return ["sh", "-c", 'trap "" TERM; "$@" & "$@" & wait; wait', "sh", ...stubborn(file)];
}

/** Leaves a busy machine several seconds for each renewal, and for the command to handle TERM. */
const GENEROUS = ["--ttl", "12s", "--grace", "4s"];

/** Runs a `family` under a lock on a dedicated server. */
async function runFamily() {
  const redis = await ownRedis();
  const file = freshFile();
  const running = start(["run", "it", "--redis", redis.url, "--ttl", "9s", "--grace", "1s", "--", ...family(file)]);
  return { redis, running, pids: await pidsIn(`${file}.pid`, 2) };
}

test.concurrent("when Redis stalls, the command is terminated without waiting for Redis", async () => {
  const { redis, running, pids } = await runFamily();
  await redis.kill("SIGSTOP");
  await untilGone(pids);
  await redis.kill("SIGCONT");
  const { code, stderr } = await running.finished;
  expect(code).toBe(114);
  expect(stderr).toContain("it was not renewed in time");
});

test.concurrent("when holdfast is suspended, the watchdog terminates the command", async () => {
  const { running, pids } = await runFamily();
  process.kill(running.pid, "SIGSTOP");
  await untilGone(pids);
  await untilGone(listProcesses().flatMap(({ pid, parent }) => (parent === running.pid ? [pid] : [])));
  process.kill(running.pid, "SIGCONT");

  const stderr = expect.not.stringContaining("the command will keep running");
  expect(await running.finished).toMatchObject({ code: 114, signal: null, stderr });
});

test.concurrent("after --max-hold, the lock is not released until the last grandchild has exited", async ({
  expect,
}) => {
  const name = fresh();
  const file = freshFile();
  const [node, flag, program] = stubborn(file) as [string, string, string];
  // Two thirds of the TTL remain after --max-hold, so only a release can free the lock that early.
  const held = ["--ttl", "9s", "--max-hold", "9s", "--grace", "300ms"];
  const script = `"$0" ${flag} "$1" "$2" & wait`;
  const running = start(["run", name, ...HERE, ...held, "--", "sh", "-c", script, node, program, file]);
  const pids = await pidsIn(`${file}.pid`, 1);
  // The order matters: a process that is still running after the lock is free has run without it.
  await expect.poll(() => holderOf(name), { interval: 5 }).toBeNull();
  expect(pids.some(isRunning)).toBe(false);
  const { code, stderr } = await running.finished;
  expect(code).toBe(114);
  expect(stderr.trimEnd().split("\n")).toEqual([expect.stringMatching(`lost lock "${name}".*--max-hold.* 300 ms`)]);
});

test.concurrent("--max-hold terminates a daily job, whose lock is still kept for --min-hold", async () => {
  const { url, client } = await ownRedis();
  const held = ["--ttl", "1s", "--min-hold", "23h", "--max-hold", "1s"];
  const ended = await start(["run", "daily", "--redis", url, ...held, "--", "sh", "-c", "read -r _"]).finished;
  expect(ended).toMatchObject({ code: 114, stderr: expect.stringContaining("reached the --max-hold limit") });
  expect(await client.send("PTTL", "lock:daily")).toBeGreaterThan(22 * 3_600_000);
});

test.concurrent("the outer lock is left to expire if a nested run was killed, because its command may still be running", async () => {
  const [a, b] = [fresh("a"), fresh("b")];
  const file = freshFile();
  const within = [process.execPath, COMMAND, "run", b, ...HERE, "--grace", "1s", "--", ...stubborn(file)];
  const held = ["--ttl", "9s", "--max-hold", "9s", "--grace", "300ms"];
  const running = start(["run", a, ...HERE, ...held, "--", ...within]);
  const pids = await pidsIn(`${file}.pid`, 1);
  expect((await running.finished).code).toBe(114);
  expect(await holderOf(a)).toMatch(/^t/);
  await untilGone(pids);
});

test.concurrent("a short Redis outage does not affect the command", async ({ expect }) => {
  const { url, client, kill } = await ownRedis();
  const words = ["--ttl", "12s", "--grace", "500ms", "--", "sh", "-c", "echo up; read -r _; exit 5"];
  const running = start(["run", "it", "--redis", url, ...words]);
  await running.says("up");
  await kill("SIGSTOP");
  await sleep(5000);
  await kill("SIGCONT");
  await expect
    .poll(async () => Number(await client.send("PTTL", "lock:it")), { message: "it was not renewed" })
    .toBeGreaterThan(9000);
  running.child.stdin?.end("go on\n");
  expect(await running.finished).toMatchObject({ code: 5, stderr: "" });
});

test.concurrent("deleting the lock sends SIGTERM to the command and its children, and exits with 114", async ({
  expect,
}) => {
  const name = fresh();
  const file = freshFile();
  const script = `trap 'echo outer >> ${file}; exit 0' TERM; sh -c 'trap "echo inner >> ${file}; exit" TERM; echo up; while :; do sleep 0.05; done' & wait; wait`;
  const running = start(["run", name, ...HERE, ...GENEROUS, "--", "sh", "-c", script]);
  await running.says("up");
  await shared().send("DEL", PREFIX + name);
  const { code, stderr } = await running.finished;
  expect(code).toBe(114);
  expect(stderr).toMatch(new RegExp(`lost lock "${name}".*deleted.*Terminating`));
  await expect.poll(() => linesOf(file).length, { message: "SIGTERM did not reach both processes" }).toBe(2);
  expect(linesOf(file).sort()).toEqual(["inner", "outer"]);
  await expectFree(name);
});

test.concurrent("when another client takes the lock, run leaves it alone and kills all processes that ignore SIGTERM", async () => {
  const name = fresh();
  const file = freshFile();
  const running = start(["run", name, ...HERE, "--ttl", "6s", "--grace", "300ms", "--", ...family(file)]);
  const pids = await pidsIn(`${file}.pid`, 2);
  await shared().send("SET", PREFIX + name, "somebody else's", "PX", "60000");
  const { code, stderr } = await running.finished;
  expect(code).toBe(114);
  expect(stderr).toContain("taken over by another client");
  await untilGone(pids);
  expect(await holderOf(name)).toBe("somebody else's");
});

test.concurrent("a command that succeeds after its lock was deleted is reported as unprotected", async () => {
  const name = fresh();
  const running = start(["run", name, ...HERE, "--", "sh", "-c", "echo up; read -r _; exit 0"]);
  await running.says("up");
  await shared().send("DEL", PREFIX + name);
  running.child.stdin?.end("go on\n");
  const { code, stderr } = await running.finished;
  expect(code).toBe(114);
  expect(stderr).toContain("its work was unprotected");
});

test.concurrent("with --foreground, the command and its descendants are terminated, but the caller is not", async () => {
  const name = fresh();
  const file = freshFile();
  // One grandchild is an orphan: holdfast finds it by its environment.
  const script = '("$@" &); "$@"';
  const words = ["run", name, ...HERE, "--foreground", ...GENEROUS, "--"];
  const running = start([...words, "sh", "-c", script, "sh", ...graceful(file)]);
  const pids = await pidsIn(`${file}.pid`, 2);
  await shared().send("DEL", PREFIX + name);
  expect((await running.finished).code).toBe(114);
  await untilGone(pids);
  expect(linesOf(`${file}.term`)).toHaveLength(2);
});

/** Nests two runs and deletes the outer lock. Resolves to the inner lock's name when the outer run exits. */
async function nested(outer: string[], inner: string[], command: string[], up: (running: Running) => Promise<unknown>) {
  const [a, b] = [fresh("a"), fresh("b")];
  const within = [process.execPath, COMMAND, "run", b, ...HERE, ...inner, "--", ...command];
  const running = start(["run", a, ...HERE, ...outer, "--", ...within]);
  await up(running);
  await shared().send("DEL", PREFIX + a);
  expect((await running.finished).code).toBe(114);
  return b;
}

test.concurrent("a nested run forwards SIGTERM and releases its lock", async () => {
  const script = "trap 'exit 3' TERM; echo up; while :; do sleep 0.05; done";
  await expectFree(await nested(GENEROUS, [], ["sh", "-c", script], (running) => running.says("up")));
});

test.concurrent.for(["--grace=500ms", "--grace=0", "--foreground"])(
  "a nested command that ignores SIGTERM is still killed: %s",
  async (option) => {
    const file = freshFile();
    let pids: number[] = [];
    const b = await nested(["--ttl", "9s", "--grace", "300ms"], [option], stubborn(file), async () => {
      pids = await pidsIn(`${file}.pid`, 1);
    });
    // With --foreground, the outer run terminates every process.
    if (option === "--foreground") expect(pids.some(isRunning)).toBe(false);
    await untilGone(pids);
    // The inner run was killed before it could release its lock.
    expect(await holderOf(b)).toMatch(/^t/);
  },
);
