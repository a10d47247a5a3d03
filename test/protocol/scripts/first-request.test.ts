/**
 * The first request of a wait writes the lock with SET NX before it knows whether it may grant it. The JavaScript port
 * of the script has no such step.
 */
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { ACQUIRE, RELEASE } from "../../../src/protocol/lock-scripts.ts";
import { type RespClient, RespError, replyText, respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";

let server: RedisServer;
let redis: RespClient;
beforeAll(async () => {
  server = await startRedis();
  redis = respClient(server.url);
});
beforeEach(() => redis.send("FLUSHALL"));
afterAll(async () => {
  redis.close();
  await server.stop();
});

const TOKEN = `t${"a".repeat(22)}`;
const run = (script: string, ...args: string[]) =>
  redis.send("EVAL", script, "2", "lock:x", "fence.7t5:lock:x", TOKEN, ...args);
const acquire = () => run(ACQUIRE, "60000", "90000", "1");
const outcome = async () => String(((await acquire()) as unknown[])[0]);

test("acquires a free lock with its TTL, and reads only the record", async () => {
  await redis.send("CONFIG", "RESETSTAT");
  expect(await outcome()).toBe("granted");
  expect(replyText(await redis.send("INFO", "commandstats"))).toContain("cmdstat_get:calls=1,");
  expect(Math.ceil(Number(await redis.send("PTTL", "lock:x")) / 60_000)).toBe(1);
});

test("leaves a held lock with its holder", async () => {
  await redis.send("SET", "lock:x", "another");
  expect(await outcome()).toBe("busy");
  expect(replyText(await redis.send("GET", "lock:x"))).toBe("another");
});

test("a duplicate that arrives after the release is spent, and leaves the lock free", async () => {
  await acquire();
  await run(RELEASE, "0", "90000", "");
  expect(await outcome()).toBe("spent");
  expect(await redis.send("EXISTS", "lock:x")).toBe(0);
});

test("if Redis denies TIME, the request fails and leaves the lock free", async () => {
  await redis.send("ACL", "SETUSER", "default", "-time");
  onTestFinished(async () => void (await redis.send("ACL", "SETUSER", "default", "+time")));
  expect(await acquire()).toBeInstanceOf(RespError);
  expect(await redis.send("EXISTS", "lock:x")).toBe(0);
});
