import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createLocks, type Lease, type Locks, type SharedLease, type Transport } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { type Connected, LISTENERS } from "../../../support/clients.ts";
import { noUnhandledRejections, outage } from "../../../support/outcome.ts";
import { until } from "../../../support/redis-process.ts";
import { type RedisServer, startRedis } from "../../../support/redis-server.ts";
import { type RespClient, respClient } from "../../../support/resp.ts";

noUnhandledRejections();

let server: RedisServer;
let redis: RespClient;
let connected: Connected;
let locks: Locks;
let others: Locks;
let ofQuorum: Locks;
beforeAll(async () => {
  server = await startRedis({ args: ["--maxmemory-policy", "noeviction"] });
  redis = respClient(server.url);
  connected = await LISTENERS["ioredis 6"](server.url);
  [locks, others] = [createLocks(connected.transport, { wait: "1m" }), createLocks(connected.transport)];
  ofQuorum = createLocks(quorum([1, 2, 3].map(vote), { maxTtl: 0 }));
});
afterAll(async () => {
  await connected.close();
  redis.close();
  await server.stop();
});

/** One server of a quorum, for which the full Redis stands: it has keys of its own there. */
function vote(index: number): Transport {
  const own = (key: string) => `${index}${key}`;
  return {
    set: (key, ...rest) => connected.transport.set(own(key), ...rest),
    eval: (script, keys, args) => connected.transport.eval(script, keys.map(own), args),
  };
}

const fill = () => redis.send("CONFIG", "SET", "maxmemory", "1");
const makeRoom = () => redis.send("CONFIG", "SET", "maxmemory", "0");
beforeEach(async () => {
  await makeRoom();
  await redis.send("FLUSHALL");
});

/** The lease of a caller that waits behind another until that one releases. */
async function inLine(name: string, options: object = {}): Promise<Lease | SharedLease> {
  const first = await others.acquire(name);
  const next = locks.acquire(name, options);
  await until(async () => (await others.query(name)).waiting === 1, "nobody waits");
  await first.release();
  return next;
}

describe("on a full Redis, what is held can be verified, extended and released:", () => {
  test.each<[string, () => Promise<Lease | SharedLease>]>([
    ["a lock", () => locks.acquire("x")],
    ["one without a fence", () => locks.acquire("x", { fence: false })],
    ["one that was polled for", () => locks.acquire("x", { fair: false })],
    ["one that was waited for", () => inLine("x")],
    ["one with a minHold", () => locks.acquire("x", { minHold: "5m" })],
    ["a place of a semaphore", () => locks.acquire("x", { limit: 2 })],
    ["a place with a minHold", () => locks.acquire("x", { limit: 2, minHold: "5m" })],
    ["a shared lock that was waited for", () => inLine("x", { mode: "shared" })],
    ["several names", () => locks.acquire(["x", "y"])],
    [
      "one that was taken by force",
      async () => {
        await others.acquire("x");
        return locks.acquire("x", { steal: true });
      },
    ],
    ["a lock of a quorum", () => ofQuorum.acquire("x")],
    ["one of a quorum without a fence", () => ofQuorum.acquire("x", { fence: false })],
    ["one of a quorum with a minHold", () => ofQuorum.acquire("x", { minHold: "5m" })],
  ])("%s", async (_, take) => {
    const lease = await take();
    await fill();
    expect(await lease.verify()).toBe(true);
    await lease.extend("10m");
    expect(lease.remaining()).toBeGreaterThan(500_000);
    expect(await lease.release()).toBe(true);
    await outage(others.acquire("z", { maxAttempts: 1 }), /OOM/, /maxmemory/);
  });
});

test("on a full Redis a caller in line is handed the lock, alone, with others, and with a second name", async () => {
  const calls = [
    () => locks.acquire("x"),
    () => locks.acquire("x", { mode: "shared" }),
    // It has the first name before Redis is full.
    () => locks.acquire(["a", "x"]),
  ];
  for (const call of calls) {
    const first = await others.acquire("x");
    const next = call();
    await until(async () => (await others.query("x")).waiting === 1, "nobody waits");
    await fill();
    await first.release();
    expect(await (await next).release()).toBe(true);
    await makeRoom();
  }
});

test("on a full Redis an operator frees a name, and a computation keeps its result", async () => {
  await others.acquire("x");
  const result = singleFlight(locks, "flight", { keep: "1m" }, async () => {
    await fill();
    return "made";
  });
  expect(await result).toBe("made");
  expect(await locks.forceRelease("x")).toBe(true);
  expect((await locks.query("x")).held).toBe(false);
});
