import { once } from "node:events";
import { connect } from "node:net";
import { hostname } from "node:os";
import { beforeAll, expect, inject, test } from "vitest";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import { redactForeignText } from "../../../cli/connect/servers.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import {
  closedLater,
  expectFree,
  fresh,
  HERE,
  holderOf,
  holdfast,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  start,
  startsProcesses,
} from "../support.ts";

startsProcesses();

const SECRET = "s3cret-p4ssword";
let rest: RestServer;
let guarded: string;
beforeAll(async () => {
  rest = closedLater(await startRestServer({ redisUrl: inject("redisUrl"), token: SECRET }));
  const { url, client } = await ownRedis();
  await client.send("CONFIG", "SET", "requirepass", SECRET);
  guarded = url;
});

const prefixed = ["--prefix", PREFIX];

/** Returns a URL that refuses connections. An outgoing connection occupies the port, so no server can bind to it. */
async function dead(): Promise<string> {
  const redis = new URL(inject("redisUrl"));
  const socket = connect(Number(redis.port || 6379), redis.hostname);
  closedLater({ close: () => socket.destroy() });
  await once(socket, "connect");
  return `redis://127.0.0.1:${socket.localPort}`;
}

/** Inserts the URLs into a command line, right after the subcommand. */
function to(addresses: readonly string[], [command = "", ...words]: readonly string[]): string[] {
  return [command, ...addresses.flatMap((address) => ["--redis", address]), ...words];
}

test("REDIS_URL selects the server, and --redis overrides it", async () => {
  const name = fresh();
  const env = { REDIS_URL: inject("redisUrl"), UPSTASH_REDIS_REST_URL: (await dead()).replace("redis", "http") };
  const key = (await runInSharedProcess(["lock", name, ...prefixed], env)).stdout.trim();
  expect(await holderOf(name)).toBe(key);
  expect((await runInSharedProcess(["unlock", name, key, ...HERE], { REDIS_URL: await dead() })).code).toBe(0);
});

test("a password with a bare % is used literally, and a percent-encoded one is decoded", async () => {
  const { host, port } = await ownRedis("--requirepass", "100%sure");
  for (const password of ["100%sure", "100%25sure"]) {
    const { code, stderr } = await runInSharedProcess(["status"], {
      REDIS_URL: `redis://:${password}@${host}:${port}`,
    });
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  }
  const wrong = await runInSharedProcess(["status"], { REDIS_URL: `redis://:200%sure@${host}:${port}` });
  expect(wrong).toMatchObject({ code: 3, stderr: expect.stringContaining("Check the password") });
  expect(wrong.stderr).not.toMatch(/200%/);
});

test("Upstash credentials come from the environment or from the URL", async () => {
  const token = { UPSTASH_REDIS_REST_TOKEN: SECRET };
  const withToken = rest.url.replace("//", `//:${SECRET}@`);
  const asUser = rest.url.replace("//", `//${SECRET}@`);
  const name = fresh();
  const locked = await runInSharedProcess(["lock", name, "60000", ...prefixed], {
    UPSTASH_REDIS_REST_URL: rest.url,
    ...token,
  });
  const key = locked.stdout.trim();
  expect(await holderOf(name)).toBe(key);
  const asVercelSays = { KV_REST_API_URL: rest.url, KV_REST_API_TOKEN: SECRET };
  expect((await runInSharedProcess(["extend", name, key, ...prefixed], asVercelSays)).code).toBe(0);
  expect((await runInSharedProcess(to([asUser], ["extend", name, key, ...prefixed]))).code).toBe(0);
  expect((await runInSharedProcess(to([rest.url], ["unlock", name, key, ...prefixed]), token)).code).toBe(0);
  const ran = await holdfast(to([withToken], ["run", name, ...prefixed, "--", "sh", "-c", "exit 5"]));
  expect(ran).toMatchObject({ code: 5, stderr: "" });
  await expectFree(name);
});

test("the output never contains the password", async () => {
  const right = guarded.replace("//", `//:${SECRET}@`);
  const wrong = [
    guarded.replace("//", `//default:wr0ng-${SECRET}@`),
    (await dead()).replace("//", `//:${SECRET}@`),
    rest.url.replace("//", `//:wr0ng-${SECRET}@`),
  ];
  const key = "tAAAAAAAAAAAAAAAAAAAAAA";
  const commands = [
    ["run", "it", "--json", "--", "true"],
    ["lock", "it"],
    ["extend", "it", key],
    ["unlock", "it", key],
    ["status", "--json"],
    ["reset", "it"],
    ["doctor"],
  ];
  // Clients read DEBUG at load time, so this needs a new process.
  const finished = [await holdfast(to([right], ["lock", fresh(), "--json"]), { DEBUG: "*" })];
  expect(finished[0]?.code).toBe(0);
  for (const address of wrong) {
    const advice = address.includes("wr0ng") ? "Check the password or token" : "Check that the server is running";
    for (const command of commands) {
      const refused = await runInSharedProcess(to([address], command));
      expect(refused, command.join(" ")).toMatchObject({ code: 3 });
      expect(refused.stdout + refused.stderr, command.join(" ")).toContain(advice);
      finished.push(refused);
    }
  }
  for (const { stdout, stderr } of finished) expect(stdout + stderr).not.toContain(SECRET);
});

test("secrets are redacted from client and server errors", () => {
  const all = ["redis://user:p%40ss-word@host", "https://:the-token@host", "rediss://the-user@host"];
  const servers = readRedisServers(all, {});
  const said = "AUTH p@ss-word failed for p%40ss-word, the-token, the-user";
  expect(redactForeignText(said, servers)).toBe("AUTH <secret> failed for <secret>, <secret>, <secret>");
  expect(servers.map(({ label }) => label)).toEqual(["redis://host", "https://host", "rediss://host"]);
});

test("unlock without a token suggests reset", async () => {
  const { code, stderr } = await runInSharedProcess(to([await dead()], ["unlock", "it"]));
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining('"holdfast reset"') });
});

test("an invalid command line exits with 2 without connecting", async () => {
  const address = await dead();
  const wrong = [
    ["no-such-command"],
    ["lock"],
    ["lock", ""],
    ["lock", "it", "5 parsecs"],
    ["lock", "it", "--wait", "x"],
    ["lock", "it", "--no-such-option"],
    ["lock", "it", "1000", "--timeout", "0"],
    ["unlock", "it"],
    ["unlock", "it", "no-key"],
    ["extend", "it", "tAAAAAAAAAAAAAAAAAAAAAA", "31d"],
    ["run", "it"],
    ["run", "it", "true"],
    ["run", "it", "true", "--", "false"],
    ["run", "", "--", "true"],
    ["run", "it", "--", ""],
    ["run", "it", "--ttl", "30", "--", "true"],
    ["run", "it", "--ttl", "1h", "--max-hold", "1s", "--", "true"],
    ["run", "it", "--ttl", "10s", "--grace", "6s", "--", "true"],
    ["run", "it", "--owner", "x".repeat(300), "--", "true"],
    ["run", "it", "--limit", "0", "--", "true"],
    ["lock", "it", "--limit", "some"],
    ["lock", "it", "--limit", "5", "--shared"],
    ["lock", "it", "--weight", "2"],
    ["lock", "it", "--limit", "5", "--weight", "some"],
    ["run", "it", "--limit", "5", "--weight", "6", "--", "true"],
    ["status", "--watch", "1 fortnight"],
    ["reset"],
    ["reset", "a", "--all"],
    ["reset", "--all", "--json"],
    ["reset", "a", "--quiet"],
    ["reset", "--all", "--yes", "--prefix", ""],
  ];
  for (const words of wrong) {
    const { code, stdout, stderr } = await runInSharedProcess(to([address], words));
    expect({ words, code, stdout }).toEqual({ words, code: 2, stdout: "" });
    expect(stderr).not.toBe("");
  }
  expect((await runInSharedProcess(to([address], ["run", "it", "--distinct-codes"]))).code).toBe(112);
});

test("an invalid URL is not echoed in the error", async () => {
  const { host, port } = new URL(rest.url);
  // The hostname does not count as local, so sending a token to it requires https.
  for (const address of [
    `redis//:${SECRET}@${host}`,
    `ftp://:${SECRET}@${host}`,
    // Passwords whose special characters are not encoded.
    `redis://:p@${SECRET}/word@${host}`,
    `redis://user:1/${SECRET}@${host}`,
    `redis://user:1#${SECRET}@${host}`,
    `redis://user:1?${SECRET}@${host}`,
    `redis://:/${SECRET}@${host}`,
    `http://:${SECRET}@${hostname()}:${port}`,
  ]) {
    const { code, stderr } = await runInSharedProcess(to([address], ["status"]));
    expect({ code, address }).toEqual({ code: 2, address });
    expect(stderr).not.toContain(SECRET);
    if (address.startsWith("redis:")) expect(stderr).toContain("%40 for @");
  }
  expect((await runInSharedProcess(to([rest.url], ["status"]))).stderr).toContain("UPSTASH_REDIS_REST_TOKEN");
  expect((await runInSharedProcess(to([rest.url, rest.url], ["status"]), { UPSTASH_REDIS_REST_TOKEN: "x" })).code).toBe(
    2,
  );
});

test("a mistyped option is named without its value", async () => {
  const { code, stderr } = await runInSharedProcess([`--redis-url=redis://:${SECRET}@127.0.0.1`, "status"]);
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("unknown option '--redis-url=…'\n") });
});

test("credentials are redacted from a URL in the wrong position", async () => {
  const address = `redis://:${SECRET}@127.0.0.1`;
  for (const words of [[address], ["status", "--timeout", address]]) {
    const { code, stderr } = await runInSharedProcess(words, { REDIS_URL: await dead() });
    expect({ words, code, stderr }).toEqual({
      words,
      code: 2,
      stderr: expect.stringContaining("://<secret>@127.0.0.1"),
    });
  }
});

test("a forbidden or nonexistent database exits with 3 instead of locking in another database", async () => {
  const { host, port, client } = await ownRedis();
  await client.send("ACL", "SETUSER", "locks", "on", `>${SECRET}`, "~*", "&*", "+@all", "-select");
  for (const place of [`locks:${SECRET}@${host}:${port}/1`, `${host}:${port}/99`]) {
    for (const command of [["lock", "it"], ["doctor"]]) {
      const { code, stdout, stderr } = await runInSharedProcess(to([`redis://${place}`], command));
      expect({ place, command, code }).toEqual({ place, command, code: 3 });
      expect(stdout + stderr).toMatch(/database number.*\+select/);
    }
  }
  expect(await client.send("DBSIZE")).toBe(0);
  expect((await runInSharedProcess(to([`redis://${host}:${port}/1`], ["lock", "it"]))).code).toBe(0);
  await client.send("SELECT", "1");
  expect(await client.send("EXISTS", "lock:it")).toBe(1);
});

test("a waiter that reconnects and cannot select its database does not lock in database 0", async () => {
  const { host, port, client } = await ownRedis();
  const url = `redis://${host}:${port}/1`;
  expect((await runInSharedProcess(to([url], ["lock", "it", "5m"]))).code).toBe(0);
  const waiting = start(to([url], ["run", "it", "--wait", "5m", "--", "true"]));
  await waiting.says("waiting");

  await client.send("ACL", "SETUSER", "default", "-select");
  await client.send("CLIENT", "KILL", "TYPE", "normal");
  await expect.poll(() => client.send("ACL", "LOG")).not.toEqual([]);

  await client.send("ACL", "SETUSER", "default", "+select");
  expect((await runInSharedProcess(to([url], ["reset", "it", "--yes"]))).code).toBe(0);
  expect((await waiting.finished).code).toBe(0);
  expect(await client.send("DBSIZE")).toBe(0);
});

test("a waiter says why Redis refuses its new connections", async () => {
  const { url, client } = await ownRedis();
  expect((await runInSharedProcess(to([`${url}/1`], ["lock", "it", "5m"]))).code).toBe(0);
  const waiting = start(to([`${url}/1`], ["run", "it", "--wait", "5s", "--", "true"]));
  await waiting.says("waiting");

  await client.send("ACL", "SETUSER", "default", "-select");
  await client.send("CLIENT", "KILL", "TYPE", "normal");

  expect((await waiting.finished).stderr).toMatch(/NOPERM.*select/);
});

test("multiple URLs form a quorum, which tolerates an unresponsive server and exits with 3 without a majority", async () => {
  const [first, second, third] = [await ownRedis(), await ownRedis(), await ownRedis()];
  const all = [first.url, second.url, third.url];
  // A server that has just started may have lost a lock, so the quorum waits before it counts that server.
  const options = ["--ttl", "6s", "--grace", "0", "--wait", "1m", "--timeout", "3s"];
  const running = start(to(all, ["run", "it", ...options, "--", "sh", "-c", "echo up; read -r _; exit 6"]));
  await running.says("up");
  await third.kill("SIGSTOP");
  const busy = await runInSharedProcess(to(all, ["lock", "it", "2s", "--wait", "0", "--timeout", "3s"]));
  expect(busy.code).toBe(1);
  running.child.stdin?.end("go on\n");
  expect(await running.finished).toMatchObject({ code: 6 });
  expect(await first.client.send("GET", "lock:it")).toBeNull();

  const [doctor, printed] = await Promise.all([
    runInSharedProcess(to(all, ["doctor", "--json", "--timeout", "3s"])),
    holdfast(to(all, ["doctor", "--timeout", "3s"])),
  ]);
  expect(doctor.code).toBe(0);
  expect(printed).toMatchObject({ code: 0, stdout: expect.stringMatching(/^ {2}warn {2}reachable /m) });
  expect(printed.stdout).not.toContain("FAIL");
  const found = JSON.parse(doctor.stdout);
  expect(found.servers[2]).toMatchObject({ reachable: false, findings: [{ check: "reachable", status: "warn" }] });
  expect(found.together).toContainEqual(expect.objectContaining({ check: "majority", status: "warn" }));
  await Promise.all([second, third].map((server) => server.kill("SIGKILL")));
  expect((await runInSharedProcess(["lock", "it"], { REDIS_URL: all.join(" ") })).code).toBe(3);
  expect((await runInSharedProcess(to(all, ["doctor"]))).code).toBe(3);
});

test("--max-ttl sets how long the servers of a quorum must have been running, and limits the TTL", async () => {
  const servers = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
  const env = { REDIS_URL: servers.map(({ url }) => url).join(" ") };
  const withMaxTtl = (maxTtl: string, ...args: string[]) => runInSharedProcess([...args, "--max-ttl", maxTtl], env);

  const tooSoon = await withMaxTtl("1h", "lock", "early", "1m", "--wait", "0");
  expect(tooSoon).toMatchObject({ code: 3, stderr: expect.stringContaining("3600000 ms") });
  expect(await withMaxTtl("20s", "lock", "it", "1m")).toMatchObject({ code: 2 });
  expect(await withMaxTtl("soon", "status")).toMatchObject({ code: 2 });
  expect(await runInSharedProcess(["status", "--max-ttl", "1m", ...HERE])).toMatchObject({ code: 2 });

  // The other commands accept a value below the default TTL.
  const token = (await withMaxTtl("0", "lock", "it", "1h")).stdout.trim();
  for (const args of [
    ["status", "it"],
    ["extend", "it", token, "20s"],
    ["unlock", "it", token],
    ["reset", "it", "--yes"],
  ]) {
    const { code, stderr } = await withMaxTtl("20s", ...args);
    expect(code, `${args[0]}: ${stderr}`).toBe(0);
  }
});

test("--wait does not cover a server that is down at the start", async () => {
  expect(await runInSharedProcess(to([await dead()], ["lock", "it", "--wait", "forever"]))).toMatchObject({ code: 3 });
});

test("the advice for a missing REST token survives redaction", async () => {
  const { stderr } = await runInSharedProcess(to([rest.url], ["status"]));
  expect(stderr).toContain("requires a token");
  expect(stderr).not.toContain("<secret>");
});
