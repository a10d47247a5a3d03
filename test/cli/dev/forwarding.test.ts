// The application's own commands, which `holdfast dev --redis` forwards over one shared connection.
import { createHash } from "node:crypto";
import { Redis as UpstashRedis } from "@upstash/redis";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { checkForwardable } from "../../../cli/dev/refusals.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { ownRedis, startsProcesses } from "../support.ts";
import { PING, PONG, postTo, type RequestOptions, refusal } from "./dev-http.ts";
import { type DevServer, startDev } from "./dev-server.ts";

startsProcesses();

let redis: Awaited<ReturnType<typeof ownRedis>>;
let server: DevServer;
beforeAll(async () => {
  redis = await ownRedis();
  server = await startDev(["--redis", `${redis.url}/2`, "--timeout", "30s"]);
});

const post = (body: string, options?: RequestOptions) => postTo(server.url, body, options);
const run = (...command: unknown[]) => post(JSON.stringify(command));
const transact = (...commands: unknown[]) => post(JSON.stringify(commands), { path: "/multi-exec" });

/** Redis's description of the connection that runs the forwarded commands. */
async function sharedConnection(): Promise<{ id?: string; flags?: string; db?: string }> {
  await run("TIME");

  const clients = String(await redis.client.send("CLIENT", "LIST")).split("\n");
  const line = clients.find((client) => / cmd=(time|ping) /.test(client) && client.includes(" db=2 ")) ?? "";
  const { id, flags, db } = Object.fromEntries(line.split(" ").map((field) => field.split("=")));
  return { id, flags, db };
}

describe.each([false, "base64"] as const)("with the response encoding %s", (responseEncoding) => {
  const client = () => new UpstashRedis({ url: server.url, token: "local", responseEncoding });

  test("a transaction returns the result of each command", async () => {
    const key = `hash:${responseEncoding}`;
    const hash = { status: "OK", price: { label: "café" } };

    expect(await client().multi().hset(key, hash).hgetall(key).set(key, 1).exec()).toEqual([2, hash, "OK"]);
  });

  test("a pipeline returns a result or an error for each command", async () => {
    const pipeline = client().pipeline().set("text", "crème").incr("text").get("text");

    expect(await pipeline.exec({ keepErrors: true })).toMatchObject([
      { result: "OK" },
      { error: expect.stringContaining("not an integer") },
      { result: "crème" },
    ]);
  });
});

test("a script may have Upstash's key-locking flag", async () => {
  const client = new UpstashRedis({ url: server.url, token: "local" });
  const script = "#!lua flags=allow-key-locking\nreturn ARGV[1]";

  expect(await client.evalsha(await client.scriptLoad(script), [], [7])).toBe(7);
  expect(await client.createScript(script).exec([], ["8"])).toBe(8);
  expect(await client.eval(script, [], [script])).toBe(script);
});

test("a command can be in the URL, with its last argument in the body", async () => {
  expect((await post("café", { path: "/set/a%2Fb?NX&EX=600" })).body).toEqual({ result: "OK" });

  expect((await post("", { path: "/mget/a%2Fb/..", method: "GET" })).body).toEqual({ result: ["café", null] });
  expect((await post("", { path: "/persist/a%2Fb" })).body).toEqual({ result: 1 });
});

test("results have the shapes of RESP2", async () => {
  const { body } = await transact(["ZADD", "scores", 1.5, "a"], ["ZRANGE", "scores", 0, -1, "WITHSCORES"]);

  expect(body).toEqual([{ result: 1 }, { result: ["a", "1.5"] }]);
});

test("FLUSHALL leaves the other databases alone", async () => {
  await redis.client.send("SET", "other-project", "kept");
  await run("SET", "ours", "flushed");

  await run("flushall");

  expect((await run("DBSIZE")).body).toEqual({ result: 0 });
  expect(await redis.client.send("EXISTS", "other-project")).toBe(1);
});

describe("refusals", () => {
  test.each([
    "SELECT 1",
    "blpop none 0",
    "XREAD COUNT 1 block 0 STREAMS none $",
    "XREAD BLOCK\0ignored 0 STREAMS none $",
    "XREADGROUP GROUP streams streams BLOCK 0 STREAMS none >",
    "MULTI",
    "MULTI\0ignored",
    "EXEC",
    "SUBSCRIBE a",
    "CLIENT REPLY OFF",
    "SCRIPT debug YES",
    "CONFIG GET dir",
    "POST / HTTP/1.1",
    "Host: localhost",
  ])("%j is refused on every path, and discards its transaction", async (line) => {
    const command = line.split(" ");
    const refused = refusal(400, "ERR unknown command");
    const before = await sharedConnection();

    expect(await run(...command)).toEqual(refused);
    expect(await post("", { path: `/${command.map(encodeURIComponent).join("/")}` })).toEqual(refused);
    expect((await post(JSON.stringify([command]), { path: "/pipeline" })).body).toEqual([refused.body]);
    expect(await transact(["SET", "discarded", "no"], command)).toEqual(refused);

    expect((await run("EXISTS", "discarded")).body).toEqual({ result: 0 });
    expect(await sharedConnection()).toEqual({ id: before.id, flags: "N", db: "2" });
  });

  test("a stream or a group may be named like an option", async () => {
    await run("XGROUP", "CREATE", "block", "block", "$", "MKSTREAM");

    expect((await run("XREADGROUP", "GROUP", "block", "block", "STREAMS", "block", ">")).body).toEqual({
      result: null,
    });
  });

  test("they cover every command in the server's own categories", async () => {
    const categories = ["admin", "blocking", "connection", "transaction"];
    const lists = await Promise.all(categories.map((category) => redis.client.send("ACL", "CAT", category)));
    const names = new Set(lists.flat().map((name) => String(name).toUpperCase().replace(/\|.*/, "")));

    const forwarded = [...names].filter((name) => {
      try {
        checkForwardable({ name, args: ["BLOCK"] });
        return true;
      } catch {
        return false;
      }
    });

    expect(forwarded.sort()).toEqual(["COMMAND", "ECHO", "PING"]);
  });

  test.each(["constructor", "__proto__"])("the server still reconnects after the command %s", async (name) => {
    await run(name);

    await redis.client.send("CLIENT", "KILL", "ID", String((await sharedConnection()).id));

    await expect.poll(() => post(PING)).toEqual(PONG);
  });
});

describe("transactions", () => {
  test("a command that Redis cannot queue discards the others", async () => {
    expect(await transact(["SADD", "unqueued", "early"], ["NONSENSE"])).toEqual(refusal(400, "unknown command"));

    expect((await run("EXISTS", "unqueued")).body).toEqual({ result: 0 });
  });

  test("a command that fails when it runs has its own error", async () => {
    const { body } = await transact(["SET", "word", "a"], ["INCR", "word"], ["GET", "word"]);

    expect(body).toEqual([{ result: "OK" }, refusal(400, "not an integer").body, { result: "a" }]);
  });

  test("a command may have more arguments than a function call", async () => {
    const members = Array.from({ length: 200_000 }, (_, index) => index);

    const { body } = await transact(["SADD", "set", ...members], ["SCARD", "set"]);

    expect(body).toEqual([{ result: 200_000 }, { result: 200_000 }]);
  });

  test.each(["multi", "exec"])("nothing runs if the Redis user may not run %s", async (denied) => {
    await redis.client.send("ACL", "SETUSER", denied, "on", ">Tr0ub4dor", "~*", "+@all", `-${denied}`);
    const { url } = await startDev(["--redis", `redis://${denied}:Tr0ub4dor@127.0.0.1:${redis.port}`]);

    expect(await postTo(url, '[["INCR", "denied"]]', { path: "/multi-exec" })).toEqual(refusal(400, `'${denied}'`));
    expect((await postTo(url, '["GET", "denied"]')).body).toEqual({ result: null });
  });
});

test("concurrent requests get their own replies, whatever the others send", async () => {
  const line = fc.constantFrom("MULTI", "EXEC", "DISCARD", "NONSENSE", "GET", "INCR n", "WATCH n", "RESET", "HELLO 3");
  const command = fc.oneof({ weight: 5, arbitrary: line.map((words) => words.split(" ")) }, fc.jsonValue());
  const request = fc.record({
    path: fc.constantFrom("/pipeline", "/multi-exec"),
    commands: fc.array(command, { maxLength: 5 }),
  });

  await fuzz(300, fc.array(request, { minLength: 1, maxLength: 4 }), async (requests) => {
    const echoes = requests.map(async ({ path, commands }, index) => {
      const [, echo] = await Promise.all([post(JSON.stringify(commands), { path }), run("ECHO", index)]);
      return echo.body;
    });

    expect(await Promise.all(echoes)).toEqual(requests.map((_, index) => ({ result: String(index) })));
  });

  expect(await sharedConnection()).toMatchObject({ flags: "N", db: "2" });
});

test("SCRIPT FLUSH also removes a script that had the key-locking flag", async () => {
  const script = "#!lua flags=allow-key-locking\nreturn 8";
  const hash = createHash("sha1").update(script).digest("hex");
  await run("EVAL", script, 0);
  expect(await run("EVALSHA", hash.toUpperCase(), 0)).toEqual({ status: 200, body: { result: 8 } });

  await run("SCRIPT", "FLUSH");

  expect(await run("EVALSHA", hash, 0)).toEqual(refusal(400, "NOSCRIPT"));
});
