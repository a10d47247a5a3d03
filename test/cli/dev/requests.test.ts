import { createHash } from "node:crypto";
import { once } from "node:events";
import type { OutgoingHttpHeaders } from "node:http";
import { connect } from "node:net";
import { Redis as UpstashRedis } from "@upstash/redis";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { checkJsonLimits } from "../../../cli/dev/json-limits.ts";
import { QUERY } from "../../../src/protocol/lock-scripts.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { ownRedis, startsProcesses } from "../support.ts";
import { PING, PONG, postTo, type RequestOptions, refusal } from "./dev-http.ts";
import { createLocks, DEV_CLIENTS, type DevServer, startDev } from "./dev-server.ts";

startsProcesses();

const TEN_MB = 10 * 1024 * 1024;

describe.each(["in memory", "with --redis"])("%s", (mode) => {
  let server: DevServer;
  beforeAll(async () => {
    server = await startDev(mode === "in memory" ? [] : ["--redis", (await ownRedis()).url]);
  });

  const post = (body: string, options?: RequestOptions) => postTo(server.url, body, options);

  test("a script runs by the hash of its source, including the key-locking flag", async () => {
    const script = `#!lua flags=allow-key-locking${QUERY}`;
    const byHash = ["EVALSHA", createHash("sha1").update(script).digest("hex"), "2", "lock:a", "record:a", ""];
    expect(await post(JSON.stringify(byHash))).toEqual(refusal(400, "NOSCRIPT"));

    const bySource = await post(JSON.stringify(["EVAL", script, ...byHash.slice(2)]));

    expect(bySource.status).toBe(200);
    expect(await post(JSON.stringify(byHash))).toEqual(bySource);
    expect((await post(JSON.stringify([byHash]), { path: "/pipeline" })).body).toEqual([bySource.body]);
  });

  test("the server only listens on 127.0.0.1", async () => {
    const socket = connect(Number(new URL(server.url).port), "127.0.0.2");

    await expect(once(socket, "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test.each<[OutgoingHttpHeaders, number, string]>([
    [{ authorization: "Bearer other" }, 401, "token"],
    [{ authorization: "" }, 401, "token"],
    [{ host: "shop.example" }, 403, "loopback"],
    [{ host: "localhost.shop.example:8079" }, 403, "loopback"],
    [{ host: "127.0.0.1.shop.example" }, 403, "loopback"],
    [{ origin: "http://localhost:5173" }, 403, "web pages"],
    [{ origin: "null" }, 403, "web pages"],
    [{ "sec-fetch-site": "same-origin" }, 403, "web pages"],
  ])("a request with %j is refused", async (headers, status, message) => {
    for (const path of ["/", "/pipeline", "/multi-exec", "/ping", "/subscribe/channel"]) {
      expect(await post(PING, { path, headers })).toEqual(refusal(status, message));
    }
  });

  test.each(["localhost:8079", "LOCALHOST", "[::1]:8079"])("the host %s is accepted", async (host) => {
    expect(await post(PING, { headers: { host } })).toEqual(PONG);
  });

  test.each([
    ["a length", {}],
    ["no length", { "transfer-encoding": "chunked" }],
  ])("a body with %s may have 10 MB and no more", async (_, headers) => {
    expect(await post(PING.padEnd(TEN_MB), { headers })).toEqual(PONG);
    expect(await post(PING.padEnd(TEN_MB + 1), { headers })).toEqual(refusal(400, "ERR max request size exceeded"));
  });

  test("a body that is announced as too large is refused before it arrives", async () => {
    const headers = { "content-length": TEN_MB + 1 };

    expect(await post(PING, { headers })).toEqual(refusal(400, "ERR max request size exceeded"));
  });

  test("a failed command does not fail the rest of its pipeline", async () => {
    expect(await post('[["GET"], null, ["PING"]]', { path: "/pipeline" })).toEqual({
      status: 200,
      body: [{ error: expect.any(String) }, { error: expect.any(String) }, { result: "PONG" }],
    });
  });

  test.each([
    ["/", ""],
    ["/", "{"],
    ["/", "[]"],
    ["/", "[[]]"],
    ["/", '["EVAL"]'],
    ["/", '["EVAL", "return 1", 1]'],
    ["/", '["SET", "key", "value", "NX", "PX", 0]'],
    ["/pipeline", "{}"],
    ["/multi-exec", "[null]"],
    ["/get/%", ""],
    ["/subscribe/%", ""],
  ])("a request to %s with the body %j is an error", async (path, body) => {
    expect(await post(body, { path })).toEqual(refusal(400, ""));
  });

  test.each([
    ["is not HTTP", "\0\r\n\r\n"],
    ["ends early", "POST / HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer local\r\nContent-Length: 9\r\n\r\n["],
    ["abandons its stream", "POST /subscribe/a HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer local\r\n\r\n"],
  ])("the server survives a request that %s", async (_, bytes) => {
    const socket = connect(Number(new URL(server.url).port), "127.0.0.1");
    await once(socket.end(bytes).resume(), "close");

    expect(await post(PING)).toEqual(PONG);
  });

  test("the server responds to arbitrary commands and script arguments", async () => {
    const scripts = new Set<string>();
    const transport = DEV_CLIENTS.fetch(server);
    const recording: typeof transport.eval = (script, keys, args) => {
      scripts.add(script);
      return transport.eval(script, keys, args);
    };
    const locks = createLocks({ ...transport, eval: recording });
    for (const options of [{}, { fair: true }, { limit: 2 }])
      await locks.request("a", options, (lease) => lease.extend());

    const word = fc.oneof(fc.string(), fc.integer(), fc.constantFrom("NX", "PX", "NaN", "Infinity", "1e99"));
    const start = fc.oneof(
      fc.tuple(fc.constantFrom("SET", "EVAL", "PING")),
      fc.tuple(fc.constant("EVAL"), fc.constantFrom(...scripts), fc.nat(4)),
    );
    const command = fc.tuple(start, fc.array(word, { maxLength: 12 })).map((parts) => parts.flat());
    await fuzz(1200, fc.oneof(command, fc.jsonValue()), async (body) => {
      expect([200, 400]).toContain((await post(JSON.stringify(body))).status);
    });

    expect(await locks.request("after", () => "done")).toBe("done");
  });
});

test("in memory, other commands are rejected with the advice to add --redis", async () => {
  const { url } = await startDev();
  const client = new UpstashRedis({ url, token: "local" });
  const advice = "start it with --redis";

  await expect(client.get("key")).rejects.toThrow(advice);
  await expect(client.set("key", "value")).rejects.toThrow(advice);
  await expect(client.multi().incr("key").exec()).rejects.toThrow(advice);
  expect(await postTo(url, "", { path: "/flushall" })).toEqual(refusal(400, advice));
});

const arrayOf = (element: string, count: number) => `[${`${element},`.repeat(count - 1)}${element}]`;

describe.each(["in memory", "with --redis"])("%s and a 256 MB heap", (mode) => {
  let server: DevServer;
  beforeAll(async () => {
    const flags = mode === "in memory" ? [] : ["--redis", (await ownRedis()).url, "--timeout", "30s"];
    server = await startDev(flags, { NODE_OPTIONS: "--max-old-space-size=256" });
  });

  test.for<[string, () => string, string]>([
    ["five million nested arrays", () => "[".repeat(5e6) + "]".repeat(5e6), "nested too deeply"],
    ["a million nested objects", () => `${'{"a":'.repeat(1e6)}1${"}".repeat(1e6)}`, "nested too deeply"],
    ["a million commands", () => arrayOf(PING, 1e6), "10000 commands"],
    ["three million objects", () => arrayOf("{}", 3e6), "10000 commands"],
    ["five million arguments", () => arrayOf("1", 5e6), "500000 arguments"],
  ])("a body with %s is refused", async ([, createBody, reason]) => {
    const body = createBody();

    for (const path of ["/", "/pipeline", "/multi-exec"]) {
      expect(await postTo(server.url, body, { path })).toEqual(refusal(400, reason));
    }
    expect(await postTo(server.url, PING)).toEqual(PONG);
  });

  test("a pipeline may have 10,000 commands and no more", async () => {
    const pipeline = (body: string) => postTo(server.url, body, { path: "/pipeline" });

    expect((await pipeline(arrayOf(PING, 10_000))).body).toEqual(Array(10_000).fill(PONG.body));
    expect(await pipeline(arrayOf(PING, 10_001))).toEqual(refusal(400, "10000 commands"));
    expect(await pipeline(arrayOf("null", 10_001))).toEqual(refusal(400, "10000 commands"));
  });

  test("a command may have as many arguments as the limit says", async () => {
    const command = `["EVAL","return #ARGV",0,${arrayOf('"fifteen letters"', 499_997).slice(1)}`;

    const { body } = await postTo(server.url, command);

    expect(body).toEqual(mode === "in memory" ? refusal(400, "--redis").body : { result: 499_997 });
  });
});

test("brackets, quotes and backslashes inside a string do not count as nesting", async () => {
  const text = fc.string({ unit: fc.constantFrom("[", "]", "{", "}", ",", '"', "\\", "é") });

  await fuzz(2000, fc.tuple(fc.array(text), fc.integer({ min: 14, max: 18 })), async ([texts, depth]) => {
    let value: unknown[] = texts;
    for (let level = 1; level < depth; level++) value = [...texts, value];
    const check = expect(() => checkJsonLimits(JSON.stringify(value)));

    if (depth > 16) check.toThrow("nested too deeply");
    else check.not.toThrow();
  });
});
