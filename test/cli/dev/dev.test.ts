import { writeFileSync } from "node:fs";
import { Redis } from "ioredis";
import { describe, expect, inject, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { parseEnv } from "../../../cli/env-file.ts";
import { createLocks as createLocksFromSources } from "../../../src/index.ts";
import * as older from "../../protocol/compat/released/45c962df.js";
import { rejection } from "../../support/outcome.ts";
import { freePort } from "../../support/servers/free-port.ts";
import { startRedis } from "../../support/servers/redis.ts";
import {
  closedLater,
  fresh,
  freshFile,
  holderOf,
  holdfast,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  start,
  startsProcesses,
} from "../support.ts";
import { PING, postTo, refusal } from "./dev-http.ts";
import { createLocks, DEV_CLIENTS, type DevServer, startDev } from "./dev-server.ts";

startsProcesses();

const WITH_REDIS = ["--redis", inject("redisUrl")];
const MODES = [
  { mode: "in memory", flags: [] },
  { mode: "with --redis", flags: WITH_REDIS },
];

const ONE_LINE = /^holdfast: .+\n$/;

function locksOn(server: DevServer, client: keyof typeof DEV_CLIENTS = "fetch") {
  return createLocks(DEV_CLIENTS[client](server), { prefix: PREFIX });
}

describe("starting", () => {
  test("stdout is an env file with the URL and the token", async () => {
    const port = await freePort();
    const server = await startDev(["--port", String(port), "--quiet"]);
    server.child.kill("SIGTERM");

    const { stdout, stderr } = await server.finished;
    expect([...parseEnv(stdout)]).toEqual([
      ["UPSTASH_REDIS_REST_URL", `http://127.0.0.1:${port}`],
      ["UPSTASH_REDIS_REST_TOKEN", "local"],
    ]);
    expect(stdout.split("\n")).toHaveLength(3);
    expect(stderr).toBe("");
  });

  test("--json prints the URL and the token as one object", async () => {
    const running = start(["dev", "--port", "0", "--json"]);
    await running.says("\n");

    expect(JSON.parse(running.out())).toEqual({ url: expect.stringMatching(/^http:\/\/127/), token: "local" });
  });

  test("the help gives 8079 as the default port, and no default for --redis", async () => {
    const { stdout } = await runInSharedProcess(["dev", "--help"]);

    expect(stdout).toMatch(/--port .*default: "8079"/);
    expect(stdout).not.toContain("REDIS_URL");
  });

  test("the locks are in memory even if REDIS_URL is set", async () => {
    const name = fresh();
    const server = await startDev([], { REDIS_URL: inject("redisUrl") });
    await server.says("a restart forgets them");

    await using locks = locksOn(server);
    await locks.acquire(name);
    expect(await holderOf(name)).toBeNull();
  });

  test("--redis accepts a variable from --env-file, and its password is not printed", async () => {
    const { port } = await ownRedis("--requirepass", "Tr0ub4dor");
    const file = freshFile();
    writeFileSync(file, `LOCAL_REDIS=redis://:Tr0ub4dor@127.0.0.1:${port}\n`);
    const server = await startDev(["--redis", "LOCAL_REDIS", "--env-file", file, "--timeout", "20s"]);

    expect(await locksOn(server).request("job", () => "done")).toBe("done");

    server.child.kill("SIGINT");
    const { stderr } = await server.finished;
    expect(stderr).toContain(`redis://127.0.0.1:${port}`);
    expect(stderr).not.toContain("Tr0ub4dor");
  });

  test("--redis accepts a password that its Redis does not need, and still prints only JSON", async () => {
    const { port } = await ownRedis();
    const running = start(["dev", "--port", "0", "--json", "--quiet", "--redis", `redis://:unused@127.0.0.1:${port}`]);
    await running.says('"token"');

    running.child.kill("SIGINT");

    expect((await running.finished).stderr).toBe("");
  });

  test.each([
    [["--port", "http"], 'invalid --port "http"'],
    [["--port", "65536"], 'invalid --port "65536"'],
    [["--port", "-1"], 'invalid --port "-1"'],
    [["--port", ""], 'invalid --port ""'],
    [["--prefix", "lock:"], "--prefix does not apply"],
    [["--database", "DATABASE_URL"], "--database does not apply"],
    [["--table", "locks"], "--table does not apply"],
    [["--max-ttl", "1m"], "--max-ttl does not apply"],
    [[...WITH_REDIS, "--replicas", "1"], "--replicas does not apply"],
    [["--timeout", "1s"], "--timeout only applies to dev with --redis"],
    [["--env-file", "/dev/null"], "--env-file only applies to dev with --redis"],
    [[...WITH_REDIS, ...WITH_REDIS], "not a quorum"],
    [["--redis", "QUORUM"], "not a quorum"],
    [["--redis", "http://127.0.0.1:1"], "is a REST URL"],
    [["--redis", "UNSET"], "UNSET is empty or not set"],
  ])("%j is a usage error", async (flags, message) => {
    const env = { QUORUM: "redis://127.0.0.1:1 redis://127.0.0.1:2" };
    const { code, stdout, stderr } = await runInSharedProcess(["dev", "--port", "0", ...flags], env);

    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toMatch(ONE_LINE);
    expect(stderr).toContain(message);
  });

  test.each(MODES)("$mode, a port that is in use exits with 4", async ({ flags }) => {
    const { port } = new URL((await startDev()).url);
    const { code, stdout, stderr } = await holdfast(["dev", "--port", port, ...flags]);

    expect({ code, stdout }).toEqual({ code: 4, stdout: "" });
    expect(stderr).toMatch(ONE_LINE);
    expect(stderr).toContain(`port ${port} is already in use`);
  });

  test("an unreachable Redis exits with 3", async () => {
    const url = `redis://127.0.0.1:${await freePort()}`;
    const { code, stdout, stderr } = await holdfast(["dev", "--port", "0", "--redis", url]);

    expect({ code, stdout }).toEqual({ code: 3, stdout: "" });
    expect(stderr).toMatch(ONE_LINE);
    expect(stderr).toContain(`${url} (from --redis) is unreachable`);
  });

  test("a Redis that does not respond exits with 3", async () => {
    const redis = await ownRedis();
    await redis.kill("SIGSTOP");

    expect(await holdfast(["dev", "--port", "0", "--redis", redis.url, "--timeout", "200ms"])).toMatchObject({
      code: 3,
    });
  });

  test("a Redis that needs a password exits with 3", async () => {
    const { url } = await ownRedis("--requirepass", "Tr0ub4dor");
    const { code, stderr } = await holdfast(["dev", "--port", "0", "--redis", url]);

    expect(code).toBe(3);
    expect(stderr).toContain("Check the password");
  });
});

describe("a server that is not running", () => {
  async function variablesWith(token: string): Promise<Record<string, string>> {
    return { UPSTASH_REDIS_REST_URL: `http://127.0.0.1:${await freePort()}`, UPSTASH_REDIS_REST_TOKEN: token };
  }

  async function errorsWith(env: Record<string, string>): Promise<string[]> {
    const locks = createLocks(upstash.fromEnv(env), { maxAttempts: 1 });
    const errors = await Promise.all([true, false].map((fence) => rejection(locks.acquire("job", { fence }))));
    await locks.close({ grace: 0 });

    const { stderr } = await runInSharedProcess(["status"], env);
    return [...errors.map(String), stderr];
  }

  test("is named by the library and the CLI", async () => {
    for (const error of await errorsWith(await variablesWith("local"))) {
      expect(error).toMatch(/ECONNREFUSED.*"holdfast dev" is running/);
    }
  });

  test("is not suspected if the token is another", async () => {
    for (const error of await errorsWith(await variablesWith("Tr0ub4dor"))) {
      expect(error).toContain("ECONNREFUSED");
      expect(error).not.toContain("holdfast dev");
    }
  });

  test("is not suspected if a custom fetch gives its own advice", async () => {
    const fetch = () => Promise.reject(Object.assign(new Error("blocked"), { hint: "Allow this host" }));
    const locks = createLocks(upstash.fromEnv(await variablesWith("local"), { fetch }), { maxAttempts: 1 });
    onTestFinished(() => locks.close({ grace: 0 }));

    expect(String(await rejection(locks.acquire("job")))).toContain("blocked. Allow this host");
  });

  test("is not waited for if a custom fetch refuses the request", async () => {
    const fetch = () => Promise.reject(Object.assign(new Error("blocked"), { definitive: true }));
    const locks = createLocks(upstash.fromEnv(await variablesWith("local"), { fetch }));
    onTestFinished(() => locks.close({ grace: 0 }));

    expect(await rejection(locks.acquire("job", { wait: Infinity }))).toMatchObject({ code: "BACKEND" });
  });

  test("is waited for", async () => {
    const env = await variablesWith("local");
    const failures: unknown[] = [];
    const locks = createLocks(upstash.fromEnv(env), { onEvent: ({ error }) => error && failures.push(error) });
    const result = locks.request("job", { wait: "1m" }, () => "done");
    await expect.poll(() => failures).not.toEqual([]);

    await startDev(["--port", new URL(env.UPSTASH_REDIS_REST_URL as string).port]);

    expect(await result).toBe("done");
  });
});

describe.each(MODES)("$mode", ({ flags }) => {
  test("SIGINT stops the server while a stream is open", async () => {
    const server = await startDev(flags);
    const stream = await fetch(`${server.url}/subscribe/channel`, { headers: { authorization: "Bearer local" } });
    const reading = rejection(stream.text());

    server.child.kill("SIGINT");
    expect((await server.finished).code).toBe(0);
    expect(await reading).toBeInstanceOf(Error);
  });

  test("lock, status, reset and run use its locks", async () => {
    const { env } = await startDev(flags);
    const prefix = `${PREFIX}${fresh("dev")}:`;
    const cli = (command: string, ...args: string[]) => holdfast([command, "--prefix", prefix, ...args], env);
    const run = () => cli("run", "job", "--wait", "0", "--", "echo", "ran");

    expect(await cli("lock", "job", "5m", "--owner", "web-1")).toMatchObject({ code: 0 });
    expect(await cli("status")).toMatchObject({ stdout: expect.stringMatching(/\njob +held .* web-1\n$/), stderr: "" });
    expect(await run()).toMatchObject({ code: 1, stdout: "" });

    expect(await cli("reset", "--all", "--yes")).toMatchObject({ code: 0 });
    expect(await run()).toMatchObject({ code: 0, stdout: "ran\n" });
  });

  test("doctor identifies the server and passes", async () => {
    const { env } = await startDev(flags);
    const { code, stdout } = await holdfast(["doctor", "--json", "--prefix", PREFIX], env);

    const [identity, ...others] = JSON.parse(stdout).servers[0].findings;
    expect(code).toBe(0);
    expect(identity.found).toMatch(flags.length > 0 ? /holdfast dev.* Redis/ : /holdfast dev.* memory/);
    expect(others.map(({ status }: { status: string }) => status)).toEqual(["ok", "ok", "ok", "ok"]);
  });
});

test("in memory, an application that bundles the sources of this version works", async () => {
  const { env } = await startDev();
  const locks = createLocksFromSources(upstash.fromEnv(env));

  for (const options of [{}, { fair: true }, { limit: 2 }]) {
    expect(await locks.request("job", options, () => "done")).toBe("done");
  }
});

describe("another holdfast version", () => {
  test("is refused in memory, without a retry", async () => {
    const transport = DEV_CLIENTS.fetch(await startDev());
    await using locks = createLocks({
      set: transport.set,
      eval: (script, keys, args) => transport.eval(`local changed ${script}`, keys, args),
    });

    await expect(locks.acquire("job", { wait: "1h" })).rejects.toMatchObject({
      code: "BACKEND",
      message: expect.stringContaining("holdfast dev only runs the scripts of its own holdfast version"),
    });
  });

  test("works with --redis", async () => {
    const { url } = await startDev(WITH_REDIS);
    const locks = older.createLocks(older.upstash({ url, token: "local" }), { prefix: PREFIX });

    expect(await locks.request(fresh(), () => "done")).toBe("done");
  });
});

describe("with --redis", () => {
  test("REST callers and ioredis callers exclude each other", async () => {
    const name = fresh();
    const client = new Redis(inject("redisUrl"));
    onTestFinished(() => client.disconnect());
    await using overTcp = createLocksFromSources(ioredis(client), { prefix: PREFIX });
    await using overRest = locksOn(await startDev(WITH_REDIS), "subscribe");

    await overRest.request(name, async () => expect(await overTcp.tryAcquire(name)).toBeNull());
    await overTcp.request(name, async () => expect(await overRest.tryAcquire(name)).toBeNull());
  });

  test("an error from Redis reaches the caller", async () => {
    const { url, client } = await ownRedis();
    await client.send("HSET", `${PREFIX}job`, "field", "value");
    await using locks = locksOn(await startDev(["--redis", url]));

    await expect(locks.acquire("job", { wait: "1h" })).rejects.toThrow("WRONGTYPE");
  });

  test("an outage is reported once, and waiting callers succeed after it", async () => {
    const redis = await ownRedis();
    const server = await startDev(["--redis", redis.url]);
    await redis.kill("SIGKILL");
    await server.says("is not responding");

    const waits = Object.values(DEV_CLIENTS).map((connect) =>
      createLocks(connect(server)).request("job", { wait: "1m" }, () => "done"),
    );
    await using impatient = createLocks(DEV_CLIENTS.fetch(server), { wait: "1500ms" });
    await expect(impatient.acquire("job")).rejects.toThrow(`HTTP 503: holdfast dev is running, but Redis at`);
    expect(await postTo(server.url, `[${PING}]`, { path: "/pipeline" })).toEqual(refusal(503, "is not responding"));

    const restarted = await startRedis({ port: redis.port });
    closedLater({ close: () => restarted.stop() });
    expect(await Promise.all(waits)).toEqual(["done", "done", "done"]);
    await server.says("is responding again");
    await impatient.close();

    server.child.kill("SIGINT");
    const { stderr } = await server.finished;
    expect(stderr.match(/not responding|responding again/g)).toEqual(["not responding", "responding again"]);
  });

  test("SIGINT stops the server while Redis hangs", async () => {
    const redis = await ownRedis();
    const server = await startDev(["--redis", redis.url, "--timeout", "1h"]);
    await redis.kill("SIGSTOP");

    server.child.kill("SIGINT");
    expect((await server.finished).code).toBe(0);
  });
});
