import { type AddressInfo, connect, createServer } from "node:net";
import { memory } from "holdfast/memory";
import { faulty } from "holdfast/testing";
import { expect, inject, test } from "vitest";
import { judgeEviction, judgeMemory, judgeVersion, parseInfo } from "../../../cli/doctor/redis-info.ts";
import { judgePersistence } from "../../../cli/doctor/redis-persistence.ts";
import { judgeMissingReplica, judgeReplication } from "../../../cli/doctor/redis-replicas.ts";
import { judgeClockSkew, judgeRoundTrip } from "../../../cli/doctor/timing.ts";
import { runTrial } from "../../../cli/doctor/trial.ts";
import { keysLike } from "../../support/redis/resp.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import { lockKeys } from "../../support/virtual/locks.ts";
import {
  closedLater,
  fresh,
  HERE,
  holdfast,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  shared,
  silentAfter,
  startProxyTo,
  startsProcesses,
} from "../support.ts";

startsProcesses();

interface Found {
  check: string;
  status: string;
  found: string;
  advice?: string;
}

/** The findings for one server, keyed by check name. */
async function diagnose(
  url: string,
  ...flags: string[]
): Promise<{ code: number | null; findings: Record<string, Found> }> {
  const { code, stdout } = await runInSharedProcess(["doctor", "--json", "--redis", url, ...flags]);
  const [server] = JSON.parse(stdout).servers as { findings: Found[] }[];
  return { code, findings: Object.fromEntries(server?.findings.map((finding) => [finding.check, finding]) ?? []) };
}

const has = (text: string) => expect.stringContaining(text);

/** An Upstash REST server in front of the shared Redis, and its URL including the token. */
async function upstash(): Promise<{ rest: RestServer; address: string }> {
  const rest = closedLater(await startRestServer({ redisUrl: inject("redisUrl"), token: "the-token" }));
  return { rest, address: rest.url.replace("//", "//:the-token@") };
}

test("reports every check for a healthy server and leaves no keys behind", async () => {
  const prefix = `${PREFIX}${fresh("doctor")}:`;
  const { code, stdout } = await runInSharedProcess(["doctor", "--redis", HERE[1] as string, "--prefix", prefix]);
  expect(code).toBe(0);
  const checks = "round trip,clock,EVAL,locks,queue,pub/sub,semaphores,listing,version,eviction,persistence,replicas";
  for (const check of checks.split(",")) expect(stdout).toMatch(new RegExp(`^ {2}(ok|note|warn) {2,4}${check} `, "m"));
  expect(stdout).toContain(`${inject("redisUrl")} (from --redis)`);
  expect(await keysLike(shared(), `*${prefix}*`)).toEqual([]);
});

test("checks listing without scanning the application's keys", async () => {
  const { url, client } = await ownRedis();
  await client.send("EVAL", "for i = 1, 1000 do redis.call('SET', i, 'x') end", "0");
  expect(await diagnose(url)).toMatchObject({ code: 0, findings: { listing: { status: "ok" } } });
  expect(String(await client.send("INFO", "commandstats"))).toContain("cmdstat_scan:calls=1,");
});

test("reports an eviction policy that can delete locks, and full memory", async () => {
  const { url, client } = await ownRedis("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru");
  const found = has("allkeys-lru: at 105 MB, Redis evicts keys");
  const evicts = { status: "warn", found, advice: has("noeviction") };
  expect(await diagnose(url)).toMatchObject({ code: 0, findings: { eviction: evicts } });
  await client.send("CONFIG", "SET", "maxmemory-policy", "noeviction");
  await client.send("CONFIG", "SET", "maxmemory", "1");
  const locks = { status: "fail", advice: has("raise maxmemory") };
  expect(await diagnose(url)).toMatchObject({ code: 1, findings: { locks, memory: { status: "warn" } } });
});

test.for([
  { server: "does not report its limit", limit: "", when: "when memory is full" },
  { server: "has no limit", limit: "maxmemory:0", when: "if maxmemory is set (currently it is not)" },
])("says when a server that $server evicts keys, and does not call it full", ({ limit, when }) => {
  const info = parseInfo(`used_memory:1000000\r\nmaxmemory_policy:volatile-lru\r\n${limit}`);

  expect(judgeEviction(info)).toMatchObject({ status: "warn", found: has(`volatile-lru: ${when}, Redis evicts`) });
  expect(judgeMemory(info)).toBeUndefined();
});

/** The INFO of an Upstash database with a 64 MiB cache and a 256 MiB quota. */
function upstashInfo({ cached = 0, stored = 0, policy = "noeviction" }) {
  const cache = `used_memory:${cached}\r\nmaxmemory:67108864\r\nmaxmemory_policy:${policy}`;
  return parseInfo(`${cache}\r\ntotal_data_size:${stored}\r\nmax_data_size:268435456`);
}

test("warns when an Upstash database is near its quota, but not when only its cache is full", () => {
  expect(judgeMemory(upstashInfo({ stored: 266_000_000 }))).toEqual({
    check: "memory",
    status: "warn",
    found: "99% of the storage quota is in use",
    advice: "Delete some keys or upgrade your plan",
  });
  expect(judgeMemory(upstashInfo({ cached: 67_000_000, stored: 100_000_000 }))).toBeUndefined();
});

test("reports that Upstash evicts keys at its quota, and advises turning that off in the console", () => {
  expect(judgeEviction(upstashInfo({ policy: "optimistic-volatile" }))).toMatchObject({
    status: "warn",
    found: has("at 268 MB"),
    advice: has("Upstash console"),
  });
});

test("reports missing permissions for scripts and for fencing token keys", async () => {
  const { url, client } = await ownRedis();
  await client.send("ACL", "SETUSER", "half", "on", ">pw", "~*", "+@all", "-@scripting");
  await client.send("ACL", "SETUSER", "keys", "on", ">pw", "~lock:*", "+@all", "-info", "-config");
  expect(await diagnose(url.replace("//", "//half:pw@"))).toMatchObject({
    code: 1,
    findings: { EVAL: { status: "fail", found: has("NOPERM"), advice: has("eval") }, locks: { status: "fail" } },
  });
  expect(await diagnose(url.replace("//", "//keys:pw@"))).toMatchObject({
    code: 1,
    findings: {
      EVAL: { status: "ok" },
      locks: { status: "fail", advice: has("fence.7t5:*") },
      settings: { status: "note", advice: has("INFO") },
    },
  });
});

test("reports missing permissions for optional features as a note, because locks still work", async () => {
  const { url, client } = await ownRedis();
  const line = {
    status: "note",
    found: has("waiters poll"),
    advice: expect.stringMatching(/@sortedset.* queue\.b0v5/),
  };
  const messages = {
    status: "note",
    // The consequence appears once, whether the adapter or doctor states it.
    found: expect.stringMatching(/^NOPERM [^:]*: [^:]*\bpoll(ing)?$/),
    advice: has("&holdfast:*"),
  };
  for (const [name, rules, missing] of [
    ["line", ["-@sortedset"], { line }],
    ["key", ["resetkeys", "~lock:*", "~fence.7t5:*"], { line }],
    ["messages", ["resetchannels"], { messages }],
    ["publish", ["-publish"], { messages }],
    ["rename", ["-rename"], {}],
    ["scan", ["-scan"], { listing: { status: "note" } }],
    ["shared", ["resetkeys", "~lock:*", "~fence.7t5:*", "~queue.b0v5:*"], { semaphores: { status: "note" } }],
  ] as const) {
    await client.send("ACL", "SETUSER", name, "on", ">pw", "~*", "&*", "+@all", ...rules);
    const findings = { locks: { status: "ok" }, ...missing };
    expect(await diagnose(url.replace("//", `//${name}:pw@`))).toMatchObject({ code: 0, findings });
  }
  expect(await client.send("KEYS", "*")).toEqual([]);
});

/** A proxy to a real Redis that replaces text in requests and responses. Lengths must not change, because of RESP. */
async function disguised(url: string, replacements: Record<string, string>): Promise<string> {
  const rewrite = (text: string) =>
    Object.entries(replacements).reduce(
      (result, [from, to]) => result.replace(new RegExp(from, "g"), (old) => to.padEnd(old.length, "\n")),
      text,
    );
  const proxy = createServer((client) => {
    const server = connect(Number(new URL(url).port));
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      from.setEncoding("latin1").on("data", (text: string) => to.write(rewrite(text), "latin1"));
      from.on("error", () => {}).on("close", () => to.destroy());
    }
  });
  closedLater(proxy);
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  return `redis://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

test("reports no missing replica if the test lock is confirmed by one that INFO does not list", async () => {
  const primary = await ownRedis("--repl-diskless-sync-delay", "0");
  await ownRedis("--replicaof", primary.host, `${primary.port}`);
  await untilReplicating(primary);
  const managed = await disguised(primary.url, { "slave0:.*": "" });

  expect(await diagnose(managed, "--replicas", "1")).toMatchObject({
    code: 0,
    findings: { replicas: { status: "ok" } },
  });
});

test("judges a compatible server by its test locks, whatever INFO reports", async () => {
  const { url, client } = await ownRedis();
  const old = { "redis_version:.*": "redis_version:4.0.0" };
  // Kvrocks claims to be Redis 4.0.0, and has no run_id, eviction policy or append-only file.
  const kvrocks = await disguised(url, {
    ...old,
    "run_id:.*": "kvrocks_version:2.10.0",
    "(maxmemory_policy|aof_enabled):.*": "",
  });
  expect(await diagnose(kvrocks)).toMatchObject({
    code: 0,
    findings: { version: { status: "ok", found: "Kvrocks 2.10.0" }, semaphores: { status: "ok" } },
  });
  const quorum = await runInSharedProcess(["doctor", "--json", "--redis", kvrocks, "--redis", url]);
  expect(JSON.parse(quorum.stdout).together).toContainEqual(expect.objectContaining({ check: "restarts" }));

  // This one also rejects TIME outside scripts.
  const unknown = await disguised(url, { ...old, "(?<=\n)(TIME|time)(?=\r)": "NOPE" });
  const note = { status: "note" };
  expect(await diagnose(unknown)).toMatchObject({ code: 0, findings: { version: note, "round trip": note } });
  await client.send("ACL", "SETUSER", "default", "-pttl");
  expect(await diagnose(kvrocks)).toMatchObject({ code: 1, findings: { locks: { status: "fail" } } });
});

test("detects lost pub/sub messages behind a load balancer", async () => {
  const servers = [await ownRedis(), await ownRedis()];
  let connections = 0;
  const balancer = createServer((client) => {
    const server = connect(servers[connections++ % 2]?.port as number);
    const end = () => [client, server].map((socket) => socket.destroy());
    for (const socket of [client, server]) socket.on("error", end).on("close", end);
    client.pipe(server).pipe(client);
  });
  closedLater(balancer);
  await new Promise<void>((resolve) => balancer.listen(0, "127.0.0.1", resolve));
  const { port } = balancer.address() as AddressInfo;
  const { stdout } = await runInSharedProcess([
    "doctor",
    "--json",
    "--timeout",
    "3s",
    "--redis",
    `redis://127.0.0.1:${port}`,
  ]);
  expect(JSON.parse(stdout).servers[0].findings).toContainEqual({
    check: "messages",
    status: "note",
    found: expect.stringMatching(/message did not arrive within \d+ ms: .* polling$/),
    advice: has("load-balanced"),
  });
});

test("only over REST, working pub/sub comes with the option that waiters need to use it", async () => {
  const overRest = await diagnose((await upstash()).address);
  expect(overRest.findings.messages).toMatchObject({ status: "ok", found: has('"subscribe"') });

  const overTcp = await diagnose(inject("redisUrl"));
  expect(overTcp.findings.messages).toMatchObject({ status: "ok", found: has("waiters are notified") });
});

test("a server that rejects scripts without keys passes, and listing its locks prints a warning", async () => {
  const { rest, address } = await upstash();
  const text = "ERR eval/evalsha numkeys must be bigger than zero in redis cluster mode";
  rest.faults.always("error", { text, when: ([command, , keys]) => /^EVAL/.test(command ?? "") && keys === "0" });
  const here = ["--redis", address, "--prefix", `${PREFIX}${fresh("keys")}:`];
  const { code, stdout } = await runInSharedProcess(["doctor", "--json", ...here]);
  expect(JSON.parse(stdout).servers[0].findings).not.toContainEqual(expect.objectContaining({ status: "fail" }));
  expect(code).toBe(0);
  await runInSharedProcess(["lock", "held", "60000", ...here]);
  const stderr = has("only one shard");
  expect(JSON.parse(stdout).servers[0].findings).toContainEqual(
    expect.objectContaining({ check: "list", found: stderr }),
  );
  expect(await runInSharedProcess(["status", ...here])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^held +held /m),
    stderr,
  });
  expect(await runInSharedProcess(["status", "held", ...here])).toMatchObject({ code: 0, stderr: "" });
  expect((await runInSharedProcess(["reset", "--all", ...here])).stderr).toMatch(
    /only one shard.*Force-release this lock/s,
  );
  const reset = await runInSharedProcess(["reset", "--all", "--yes", "--json", ...here]);
  expect(reset.code).toBe(0);
  expect(JSON.parse(reset.stdout)).toEqual({ prefix: here[3], freed: ["held"] });
  expect(JSON.parse(reset.stderr)).toEqual({ event: "partial", message: stderr });
});

test("fails on a replica, and warns on its primary that a failover can lose locks", async () => {
  const primary = await ownRedis("--repl-diskless-sync-delay", "0");
  const { url, port } = primary;
  const replica = await ownRedis("--replicaof", `127.0.0.1 ${port}`);
  await untilReplicating(primary);
  const found = `this is a replica of 127.0.0.1:${port}`;
  const replicas = { status: "fail", found, advice: "Connect to the primary" };
  expect(await diagnose(replica.url)).toMatchObject({ code: 1, findings: { replicas, locks: { status: "fail" } } });
  const lagging = {
    status: "warn",
    found: has("1: replication is asynchronous"),
    advice: expect.stringMatching(/^\D*your number of replicas\D*$/),
  };
  expect(await diagnose(url)).toMatchObject({ code: 0, findings: { replicas: lagging } });

  const all = ["--replicas", "all"];
  expect(await diagnose(url, ...all)).toMatchObject({ code: 0, findings: { replicas: { status: "warn" } } });
  await replica.stop();
  const locks = { status: "fail", found: has("only 0 of 1 required replicas"), advice: has("holdfast.replicas") };
  expect(await diagnose(url, ...all)).toMatchObject({ code: 1, findings: { locks } });
});

test("warns if --replicas leaves out a replica, and does not advise the option for a Cluster", () => {
  const info = "role:master\nconnected_slaves:2";
  expect([1, 2].map((count) => judgeReplication(parseInfo(info), count).status)).toEqual(["warn", "ok"]);
  const inCluster = judgeReplication(parseInfo(`${info}\ncluster_enabled:1`));
  expect(inCluster).toMatchObject({ status: "warn", advice: expect.not.stringMatching(/replicas:|--replicas/) });
});

test("fails while a counted replica is online but has not acknowledged anything", () => {
  const info = (offset: number) =>
    parseInfo(`master_replid:id\nconnected_slaves:1\nslave0:ip=a,port=1,state=online,offset=${offset},lag=0`);
  expect([0, 14].map((offset) => judgeReplication(info(offset), "all", "1 run id").status)).toEqual(["fail", "warn"]);
});

test.each([
  ["state=online,offset=14,lag=9", /b:2 stopped responding/],
  ["state=wait_bgsave,offset=0,lag=0", /b:2 has not loaded its data/],
])("with a number, names the replica that has %s", (fields, found) => {
  const info = parseInfo(`role:master\nslave0:ip=a,port=1,state=online,offset=14,lag=0\nslave1:ip=b,port=2,${fields}`);

  expect(judgeMissingReplica(info, 2)).toMatchObject({ status: "fail", found: expect.stringMatching(found) });
  expect(judgeMissingReplica(info, 1)).toBeUndefined();
});

test("reports each persistence mode", async () => {
  const { url, client } = await ownRedis();
  const durable = { advice: has("CONFIG SET appendonly yes") };
  for (const [setting, value, status, found, advice] of [
    ["save", "", "warn", /^none: a restart loses all locks/, durable],
    ["save", "3600 1", "warn", /^snapshots only/, durable],
    ["appendonly", "yes", "note", /a second/, { advice: has("set appendfsync always") }],
    ["appendfsync", "always", "ok", /./, {}],
  ] as const) {
    await client.send("CONFIG", "SET", setting, value);
    const persistence = { status, found: expect.stringMatching(found), ...advice };
    await expect.poll(() => diagnose(url)).toMatchObject({ findings: { persistence } });
  }
});

test("does not approve an append-only file that is incomplete", async () => {
  const { url, client } = await ownRedis();
  await client.send("SET", "order", "paid");
  await client.send("CONFIG", "SET", "rdb-key-save-delay", "60000000", "appendfsync", "always", "appendonly", "yes");
  const { persistence } = (await diagnose(url)).findings;
  await client.send("CONFIG", "SET", "appendonly", "no");
  expect(persistence).toMatchObject({ status: "note", advice: has("do not restart") });
});

test.each([
  ["aof_rewrite_scheduled:1", "always", "note", /^the append-only file is being rewritten$/],
  ["aof_rewrite_in_progress:1", "everysec", "note", /up to a second.*being rewritten/],
  ["aof_last_bgrewrite_status:err", "always", "warn", /^the last rewrite .* failed$/],
  ["aof_last_bgrewrite_status:err", "everysec", "warn", /up to a second.*rewrite .* failed/],
  ["aof_rewrite_in_progress:1\nrdb_last_bgsave_status:err", "always", "warn", /reject writes.*being rewritten/],
])(
  "warns against a restart, and hides no other problem, with %j and appendfsync %s",
  (fields, fsync, status, found) => {
    const finding = judgePersistence(parseInfo(`aof_enabled:1\n${fields}`), new Map([["appendfsync", fsync]]));

    expect(finding).toMatchObject({ status, found: expect.stringMatching(found), advice: has("do not restart") });
  },
);

test("warns that a Cluster node holds only some of the locks", async () => {
  const [node] = inject("clusterNodes");
  expect((await diagnose(`redis://${node?.host}:${node?.port}`)).findings.cluster?.status).toBe("warn");
  const listed = await runInSharedProcess([
    "status",
    "--redis",
    `redis://${node?.host}:${node?.port}`,
    "--prefix",
    PREFIX,
  ]);
  expect(listed).toMatchObject({ code: 0, stderr: has("is in cluster mode: listings may include") });
});

test("notes the uptime of a quorum's server until it reaches --max-ttl", async () => {
  const [first, second] = await Promise.all([ownRedis(), ownRedis()]);
  await expect.poll(async () => `${await first.client.send("INFO")}`).toMatch(/uptime_in_seconds:[1-9]/);

  const { findings } = await diagnose(first.url, "--redis", second.url, "--ttl", "1s", "--max-ttl", "1h");

  expect(findings.uptime).toMatchObject({ status: "note", advice: has("60 min") });
});

test("detects a recent restart, and two URLs for the same server", async () => {
  const { url, port } = await ownRedis();
  const { code, stdout } = await runInSharedProcess([
    "doctor",
    "--json",
    "--redis",
    url,
    "--redis",
    `redis://localhost:${port}`,
  ]);
  const { servers, together, fit } = JSON.parse(stdout);
  expect(servers[0].findings).toContainEqual(expect.objectContaining({ check: "uptime", status: "note" }));
  expect(together).toContainEqual(expect.objectContaining({ check: "independence", status: "fail" }));
  expect(together).toContainEqual(expect.objectContaining({ check: "number", status: "note" }));
  expect({ code, fit }).toEqual({ code: 1, fit: false });
});

test.concurrent("checks Upstash over REST, continuing after a gateway error but stopping after a timeout", async () => {
  const { rest, address } = await upstash();
  const meets = (fault: "stall" | "badGateway", name: string) => {
    rest.faults.clear();
    rest.faults.always(fault, { when: ([command]) => command === name });
    return runInSharedProcess([
      "doctor",
      "--json",
      "--redis",
      address,
      "--prefix",
      `${PREFIX}${fresh("doctor")}:`,
      "--timeout",
      "3s",
    ]);
  };
  const ok = { status: "ok" };
  expect(await diagnose(address)).toMatchObject({ code: 0, findings: { locks: ok, version: ok } });
  const answered = await meets("badGateway", "INFO");
  expect(answered).toMatchObject({ code: 0, stdout: has("HTTP 502: Upstash or a gateway is unavailable") });
  for (const name of ["TIME", "EVAL", "INFO"]) {
    const { code, stdout } = await meets("stall", name);
    expect({ name, code }).toEqual({ name, code: 3 });
    expect(JSON.parse(stdout).servers[0].findings.at(-1).found).toMatch(
      /^the server stopped responding during the checks: /,
    );
  }
});

test.concurrent("stops sending when the server hangs while the test lock is held, and the lock expires", async () => {
  const redis = await ownRedis();
  const { url, unanswered } = await silentAfter("granted", redis.url);
  const { code, stdout } = await holdfast(["doctor", "--json", "--redis", url, "--timeout", "3s"]);
  expect(code).toBe(3);
  const [{ reachable, findings }] = JSON.parse(stdout).servers;
  expect(reachable).toBe(false);
  const failed = findings.filter(({ status }: Found) => status === "fail");
  expect(failed).toMatchObject([
    { found: expect.stringMatching(/^the server stopped responding during the checks: /) },
  ]);
  // Only the request that timed out and the lock cleanup, not one request per check.
  expect(unanswered()).toBe(2);
  const keys = ((await redis.client.send("KEYS", "*")) as Buffer[]).map(String).sort();
  expect(keys).toEqual([expect.stringMatching(/^fence/), expect.stringMatching(/^lock:holdfast-doctor-/)]);
  for (const [index, limit] of [3_620_000, 10_000].entries()) {
    const left = Number(await redis.client.send("PTTL", keys[index] as string));
    expect(left).toBeGreaterThan(0);
    expect(left).toBeLessThanOrEqual(limit);
  }
});

test.concurrent("a paused server runs the cleanup when it resumes, so no keys are left", async ({ expect }) => {
  const redis = await ownRedis();
  const { url } = await startProxyTo(redis.url, (bytes, direction) => {
    if (direction === "replies" && bytes.includes("granted")) process.kill(redis.pid, "SIGSTOP");
  });
  expect((await holdfast(["doctor", "--redis", url, "--timeout", "3s"])).code).toBe(3);
  await redis.kill("SIGCONT");
  await expect.poll(() => redis.client.send("DBSIZE"), { message: "something was left" }).toBe(0);
});

test("reports old versions, clock skew, high latency, disk errors and missing INFO fields", () => {
  const info = (text: string) => parseInfo(text.replaceAll(" ", "\r\n"));
  expect(judgeVersion(info("redis_version:6.0.16"))).toMatchObject({ status: "note", found: has("Redis 6.0.16") });
  expect(judgeVersion(info("redis_version:6.2.0"))).toMatchObject({ status: "ok" });
  expect(judgeVersion(info("redis_version:7.2.4 server_name:valkey valkey_version:8.1.0"))).toMatchObject({
    found: "Valkey 8.1.0",
  });
  expect(judgeClockSkew(-61_000, 2)).toMatchObject({
    status: "warn",
    found: expect.stringContaining("61.0 s behind the local clock"),
  });
  expect(judgeClockSkew(3, 2)).toMatchObject({ status: "ok" });
  expect(judgeRoundTrip([1, 2, 400], 3000)).toMatchObject({ status: "warn" });
  expect(judgePersistence(info("aof_enabled:1 aof_last_write_status:err"), new Map())).toMatchObject({
    status: "warn",
  });
  expect(judgeMemory(info("maxmemory:100 used_memory:10"))).toBeUndefined();
  for (const judge of [judgeVersion, judgeEviction, judgeReplication]) expect(judge(new Map()).status).toBe("note");
  expect(judgePersistence(new Map(), new Map()).status).toBe("note");
});

test.each(["extend", "query"] as const)("a trial whose %s fails releases its test lock", async (on) => {
  const store = memory();
  const transport = faulty(store);
  transport.next("fail", { on, times: Infinity, error: new Error("NOPERM this user has no permissions") });
  // As with the development server, nothing else deletes the lock.
  const backend = { transport, cleanUp: async () => {} };

  const findings = await runTrial({ ...backend, prefix: "lock:", ttl: 30_000, timeout: 5000, redact: (text) => text });

  expect(findings).toMatchObject([{ check: "locks", status: "fail" }]);
  expect(lockKeys(store)).toEqual([]);
});
