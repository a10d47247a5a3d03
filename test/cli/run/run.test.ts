import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { expect, inject, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks } from "../../../src/index.ts";
import { serveHttp } from "../../support/network/http.ts";
import {
  COMMAND,
  closedLater,
  expectFree,
  fresh,
  freshFile,
  HERE,
  holderOf,
  holdfast,
  launch,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  shared,
  start,
  startProxyTo,
  startsProcesses,
} from "../support.ts";

startsProcesses();

test.concurrent("the command runs under the lock, with its name, token, fencing token and expiry in the environment", async () => {
  const name = fresh();
  const began = Date.now();
  const script = 'echo "$HOLDFAST_NAME|$HOLDFAST_TOKEN|$HOLDFAST_FENCE|$HOLDFAST_EXPIRES_AT"; read -r _';
  const running = start(["run", name, ...HERE, "--ttl", "60s", "--", "sh", "-c", script]);
  await running.says("|1");
  const [given, token, fence, expiresAt] = running.out().trim().split("|");
  expect(given).toBe(name);
  expect(await holderOf(name)).toBe(token);
  expect(token?.replace(/^t[\w-]{22} /, "")).toBe(`${hostname()}:${running.pid}`);
  expect(Number(fence)).toBeGreaterThan(1e15);
  expect(Number(expiresAt)).toBeGreaterThan(began + 50_000);
  expect(Number(expiresAt)).toBeLessThan(Date.now() + 60_000);
  running.child.stdin?.end("go on\n");
  expect(await running.finished).toMatchObject({ code: 0, signal: null, stderr: "" });
  await expectFree(name);
});

test.concurrent("stdio, arguments, exit code and working directory pass through without a shell", async () => {
  const script = 'test -z "$HOLDFAST_FENCE" && cat; pwd -P; echo "$1" >&2; exit 7';
  const options = ["--no-fence", "--distinct-codes"];
  const words = ["run", fresh(), ...HERE, ...options, "--", "sh", "-c", script, "sh", "--json; x"];
  const there = ["sh", "-c", 'cd / && exec "$@"', "sh", process.execPath, COMMAND, ...words];
  const finished = await launch(there, { HOLDFAST_FENCE: "7" }, "typed\n").finished;
  expect(finished).toEqual({ code: 7, signal: null, stdout: "typed\n/\n", stderr: "--json; x\n" });
});

test.concurrent.for([
  ["TERM", null, "SIGTERM"],
  // Signals that dump core or that Node ignores are reported as an exit code, as shells do.
  ["SEGV", 139, null],
  ["PIPE", 141, null],
  // Node does not report real-time signals.
  ["35", 0, null],
] as const)("run reports that the command was terminated by %s", async ([by, code, signal]) => {
  const name = fresh();
  expect(await holdfast(["run", name, ...HERE, "--", "sh", "-c", `kill -${by} $$`])).toMatchObject({ code, signal });
  await expectFree(name);
});

test.concurrent("the lock is renewed for as long as the command runs", async () => {
  const name = fresh();
  const words = ["--ttl", "6s", "--grace", "0", "--owner", "nightly", "--", "sh", "-c", "echo up; read -r _"];
  const running = start(["run", name, ...HERE, ...words]);
  await running.says("up");
  const token = await holderOf(name);
  expect(token).toMatch(/ nightly$/);
  await sleep(6500);
  expect(await holderOf(name)).toBe(token);
  running.child.stdin?.end("go on\n");
  expect(await running.finished).toMatchObject({ code: 0, stderr: "" });
  await expectFree(name);
});

test.concurrent("run and an application exclude each other, and run reports that it is waiting", async () => {
  const redis = new Redis(inject("redisUrl"));
  const locks = createLocks(ioredis(redis), { prefix: PREFIX });
  const name = fresh();
  try {
    const lease = await locks.acquire(name, { ttl: "10m" });
    const words = ["run", name, ...HERE, "--wait", "60s", "--", "sh", "-c", 'echo "fence $HOLDFAST_FENCE"; read -r _'];
    const running = start(words);
    await running.says(`holdfast: lock "${name}" is already held; waiting`);
    expect(running.out()).toBe("");
    await lease.release();
    await running.says("fence 1");
    expect(Number(running.out().slice(6))).toBeGreaterThan(lease.fence);
    expect(await locks.tryAcquire(name)).toBeNull();
    running.child.stdin?.end("go on\n");
    expect((await running.finished).code).toBe(0);
    expect(await locks.request(name, () => "free")).toBe("free");
  } finally {
    redis.disconnect();
  }
});

test("with --wait 0, run prints the holder and exits with 1, or 111 with --distinct-codes", async () => {
  const name = fresh();
  await runInSharedProcess(["lock", name, "10m", "--owner", "the first", ...HERE]);
  const file = freshFile();
  const run = (...options: string[]) =>
    runInSharedProcess(["run", name, ...HERE, "--wait", "0", ...options, "--", "touch", file]);
  const people = await run();
  expect(people).toMatchObject({ code: 1, stdout: "" });
  expect(people.stderr).toContain(`"${name}" (held by "the first")`);
  expect(people.stderr).not.toMatch(/already held.*waiting/);
  expect(await run("--quiet")).toEqual({ code: 1, signal: null, stdout: "", stderr: "" });
  const [held, error] = (await run("--json")).stderr.trim().split("\n");
  expect(JSON.parse(held as string)).toEqual({ event: "held", name });
  expect(JSON.parse(error as string)).toMatchObject({ event: "error", code: 1 });
  expect((await run("--distinct-codes")).code).toBe(111);
  expect(existsSync(file)).toBe(false);
});

test.concurrent("--json prints events to stderr without the token", async () => {
  const name = fresh();
  const { stderr } = await holdfast(["run", name, ...HERE, "--json", "--", "sh", "-c", "exit 4"]);
  const events = stderr.trim().split("\n");
  expect(events.map((line) => JSON.parse(line))).toEqual([
    { event: "acquired", name, fence: expect.any(Number), expiresAt: expect.any(Number) },
    { event: "ended", name, code: 4, signal: null, lost: null },
  ]);
});

test.concurrent("the command can have the same name as the lock, and its own -- argument", async () => {
  const ran = await holdfast(["run", "printf", ...HERE, "--", "printf", "--", "<%s>", "a", "--"]);
  expect(ran).toMatchObject({ code: 0, stdout: "<a><-->" });
});

test.concurrent("an option's value and the command's arguments can look like a flag for help", async () => {
  const ran = await holdfast(["run", fresh(), ...HERE, "--owner", "-h", "--", "printf", "<%s>", "-h", "--version"]);
  expect(ran).toMatchObject({ code: 0, stdout: "<-h><--version>" });
});

test.concurrent("a missing command exits with 127 and a non-executable one with 126, and both release the lock", async () => {
  const name = fresh();
  const file = freshFile();
  writeFileSync(file, "no program");
  chmodSync(file, 0o644);
  const missing = await holdfast(["run", name, ...HERE, "--", "no such command; true"]);
  expect(missing).toMatchObject({ code: 127, stderr: "holdfast: no such command; true: command not found\n" });
  const assignment = await holdfast(["run", name, ...HERE, "--", "MYSQL_PWD=madeup", "true"]);
  expect(assignment.stderr).toBe("holdfast: MYSQL_PWD=<secret>: command not found\n");
  const quoted = await holdfast(["run", name, ...HERE, "--", "java -Ddb.password=hunter2"]);
  expect(quoted.stderr).toBe("holdfast: java -Ddb.password=<secret>: command not found\n");
  const token = await holdfast(["run", name, ...HERE, "--", "tgAH73Hc4t-09jn_n9RlEJw"]);
  expect(token.stderr).toBe("holdfast: <token>: command not found\n");
  const script = await holdfast(["run", name, ...HERE, "--", "./transfer-invoices-to-s3.sh"]);
  expect(script.stderr).toBe("holdfast: ./transfer-invoices-to-s3.sh: command not found\n");
  expect((await holdfast(["run", name, ...HERE, "--", file])).code).toBe(126);
  await expectFree(name);
});

test.concurrent("with --min-hold, the lock stays held after the command exits early or crashes", async () => {
  const name = fresh();
  const crash = ["run", name, ...HERE, "--min-hold", "1h", "--", "sh", "-c", "kill -KILL $$"];
  expect(await holdfast(crash)).toMatchObject({ signal: "SIGKILL" });
  const { stdout } = await runInSharedProcess(["status", name, ...HERE, "--json"]);
  expect(JSON.parse(stdout).locks[0]).toMatchObject({ held: false, kept: true });
  expect(Number(await shared().send("PTTL", PREFIX + name))).toBeGreaterThan(3_000_000);
  expect((await runInSharedProcess(["run", name, ...HERE, "--wait", "0", "--", "true"])).code).toBe(1);
});

test.concurrent("leftover processes are terminated before the lock is released", async () => {
  const name = fresh();
  const file = freshFile();
  const script = `(trap 'echo ended >> ${file}; exit' TERM; echo there >> ${file}; while :; do sleep 0.05; done) & while [ ! -s ${file} ]; do sleep 0.02; done`;
  const finished = await holdfast(["run", name, ...HERE, "--", "sh", "-c", script]);
  expect(finished).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("holdfast: terminating the command's leftover processes within 5.0 s\n"),
  });
  expect(readFileSync(file, "utf8")).toBe("there\nended\n");
});

test.concurrent.for([
  ["--quiet", 0, /^holdfast: terminating the command's leftover/],
  ["--json", 0, /{"event":"warning","message":"terminating the command's leftover/],
  ["--quiet", 5, /^$/],
] as const)("leftovers cause a warning only if the command succeeded: %s, code %i", async ([flag, code, message]) => {
  const finished = await holdfast(["run", fresh(), ...HERE, flag, "--", "sh", "-c", `sleep 600 & exit ${code}`]);
  expect(finished).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test.concurrent("on Windows, run fails with a usage error before connecting or spawning anything", async () => {
  const file = freshFile();
  const windows = 'data:text/javascript,Object.defineProperty(process, "platform", { value: "win32" })';
  const words = ["run", fresh(), ...HERE, "--", "touch", file];
  const stderr = "holdfast: run is not supported on Windows, because it needs process groups and signals.\n";
  const finished = await launch([process.execPath, "--import", windows, COMMAND, ...words], {}, "").finished;
  expect(finished).toEqual({ code: 2, signal: null, stdout: "", stderr });
  expect(existsSync(file)).toBe(false);
});

test.concurrent.for([
  ["run", "--quiet", "--", "true"],
  ["lock", "--json"],
])(
  "%s %s reports an outage during a long wait once, and acquires the lock afterwards",
  async ([verb = "", ...rest], { expect }) => {
    const name = fresh();
    await shared().send("SET", PREFIX + name, "x", "PX", "60000");
    let waits = false;
    const way = await startProxyTo(undefined, (bytes) => {
      waits ||= bytes.includes(name);
    });
    const running = start([
      verb,
      name,
      "--wait",
      "1h",
      "--redis",
      way.url,
      "--prefix",
      PREFIX,
      "--timeout",
      "2s",
      ...rest,
    ]);
    await expect.poll(() => waits, { message: "the command did not ask for the lock" }).toBe(true);
    way.blackhole(true);
    way.cut();
    await running.says("Retrying");
    await shared().send("DEL", PREFIX + name);
    way.cut();
    way.blackhole(false);
    const { code, stderr } = await running.finished;
    expect(code).toBe(0);
    if (verb === "run") expect(stderr).toMatch(new RegExp(`^holdfast: .*${name}.*\n$`));
    else expect(JSON.parse(stderr)).toEqual({ event: "retrying", name, message: expect.stringContaining(name) });
  },
);

test("run warns about a quorum's split votes even with --quiet, but not about a holder", async ({ expect }) => {
  const servers = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
  const flags = [...servers.flatMap(({ url }) => ["--redis", url]), "--max-ttl", "0", "--wait", "0", "--quiet"];
  for (const { client, port } of servers.slice(1)) {
    await client.send("SET", "lock:split", `vote ${port}`, "PX", "60000");
    await client.send("SET", "lock:held", "holder", "PX", "60000");
  }

  const run = (name: string) => holdfast(["run", name, ...flags, "--", "true"]);
  expect(await run("split")).toMatchObject({ code: 1, stderr: expect.stringContaining("the votes were split") });
  expect(await run("held")).toMatchObject({ code: 1, stderr: "" });
});

test.for(["status", "doctor"])("%s reports a used-up Upstash plan as such", async (command, { expect }) => {
  const body = JSON.stringify({ error: "ERR This database has reached current Fixed plan limits" });
  const { url } = closedLater(await serveHttp(async (_, __, response) => response.writeHead(403).end(body)));

  const env = { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: "the-token" };
  const { code, stdout, stderr } = await holdfast([command], env);
  expect(code).toBe(3);
  expect(stdout + stderr).toContain("Upgrade the plan");
  expect(stderr).not.toContain("unreachable");
});
