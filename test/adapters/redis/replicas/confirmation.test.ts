import { createClient } from "redis";
import { describe, expect, type TestContext, test } from "vitest";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { createLocks, type LocksOptions } from "../../../../src/index.ts";
import { deleteResult, singleFlight } from "../../../../src/single-flight.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError, failsWith } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startReplica, startReplicatedPair, untilReplicating } from "../../../support/servers/redis-replica.ts";
import { CLIENTS, KINDS, type Kind } from "./clients.ts";

const unconfirmed = (call: Promise<unknown>) =>
  expectBackendError(call, /only 0 of 1 required replicas/, /replicas are connected/);

/** A primary with one replica, and a client that reaches the primary through an address that can move. */
async function setUp({ onTestFinished }: TestContext, kind: Kind, options?: LocksOptions) {
  const pair = await startReplicatedPair();
  const traffic = { sent: "" };
  const address = await startTcpProxy(pair.primary.port, undefined, (bytes, direction) => {
    if (direction === "requests") traffic.sent += bytes;
  });
  const client = await CLIENTS[kind](address.url);
  // One attempt, so that a call ends with its first unconfirmed request. Tests pass `PATIENT` where it must succeed.
  const locks = createLocks(client.adapter(), { ttl: "5m", commandTimeout: "30s", maxAttempts: 1, ...options });
  onTestFinished(async () => {
    await locks.close({ grace: 0 });
    await client.close();
    await Promise.all([address.close(), pair.stop()]);
  });
  const isHeld = async (name: string, url = pair.primary.url) =>
    (await sendOnce(url, "EXISTS", `lock:${name}`)) === "1";
  const count = (command: string) => traffic.sent.toUpperCase().split(`\n${command}\r`).length - 1;
  return { ...pair, address, client, locks, isHeld, count };
}
const PATIENT = { maxAttempts: Infinity, wait: "1m" };

describe.concurrent.each(KINDS)("%s", (kind) => {
  test("a lock survives a failover, and nobody gets one until the new primary has a replica", async (context) => {
    const { locks, link, replica, address, failOver, isHeld } = await setUp(context, kind);
    const lease = await locks.acquire("x", PATIENT);
    link.blackhole(true);
    await failOver();
    address.retarget(replica.port);
    context.expect(await isHeld("x", replica.url)).toBe(true);
    await unconfirmed(locks.acquire("y", { maxAttempts: 4, wait: "1m" }));
    const another = await startReplica(replica);
    context.onTestFinished(another.stop);
    await untilReplicating(replica);
    await lease.extend();
    context.expect(await lease.release()).toBe(true);
  });

  test("every kind of acquisition fails while the replica is stalled, and is cleaned up", async (context) => {
    const { locks, link, isHeld } = await setUp(context, kind);
    await locks.acquire("stolen", PATIENT);
    link.blackhole(true);
    const calls = {
      plain: locks.tryAcquire("plain"),
      unfenced: locks.acquire("unfenced", { fence: false, maxAttempts: 2 }),
      fair: locks.acquire("fair", { fair: true }),
      shared: locks.acquire("shared", { mode: "shared" }),
      permit: locks.acquire("permit", { limit: 2 }),
      first: locks.acquire(["first", "second"]),
      stolen: locks.acquire("stolen", { steal: true }),
      flight: singleFlight(locks, "flight", { keep: "1m" }, () => 1),
      deleted: deleteResult(locks, "deleted"),
    };
    await Promise.all(Object.values(calls).map(unconfirmed));
    for (const name of Object.keys(calls))
      await context.expect.poll(() => isHeld(name), { message: `${name} was not released` }).toBeFalsy();
  });

  test("a holder cannot renew without its replica, but can release, and query still works", async (context) => {
    const { locks, link, isHeld } = await setUp(context, kind, { commandTimeout: "4s" });
    const lease = await locks.acquire("x", PATIENT);
    await lease.extend();
    link.blackhole(true);
    await Promise.all([
      unconfirmed(lease.extend("10m")),
      unconfirmed(locks.tryAcquire("x", { commandTimeout: "30s" })),
    ]);
    context.expect(await locks.query("x")).toMatchObject({ held: true });
    context.expect(await lease.release()).toBe(true);
    context.expect(await isHeld("x")).toBe(false);
  });

  test("a waiter does not get the lock from a release until the replica has confirmed it", async (context) => {
    const { locks, link, count } = await setUp(context, kind);
    const lease = await locks.acquire("x", PATIENT);
    let isStalled = true;
    const waiter = locks.request("x", PATIENT, () => isStalled);
    await context.expect.poll(() => count("SUBSCRIBE"), { message: "nobody queued" }).toBeGreaterThan(0);
    link.blackhole(true);
    context.expect(await lease.release()).toBe(true);
    const waits = count("WAIT");
    await context.expect
      .poll(() => count("WAIT"), { message: "the waiter sent no request" })
      .toBeGreaterThan(waits + 2);
    isStalled = false;
    link.blackhole(false);
    context.expect(await waiter).toBe(false);
  });

  test("a request that is repeated on a new connection is not confirmed by having written nothing", async (context) => {
    const { locks, link, address, isHeld } = await setUp(context, kind);
    await locks.request("warm-up", PATIENT, () => {});
    link.blackhole(true);
    const call = locks.acquire("x", { maxAttempts: 3, wait: "1m", fair: false });
    await context.expect.poll(() => isHeld("x"), { message: "the request did not arrive" }).toBe(true);
    address.cut();
    await failsWith("BACKEND", call);
  });

  test("verify fails while the replica lacks a lock that another connection acquired", async (context) => {
    const { locks, link, client, count } = await setUp(context, kind);
    await locks.acquire("warm-up", PATIENT);
    link.blackhole(true);
    const lease = await createLocks(client.adapter({})).acquire("x", { ttl: "5m" });
    await unconfirmed(locks.restore(lease.handOver(), { commandTimeout: "4s" }).verify());
    // Valkey needs the PUBLISH for this. Redis 7.0 would pass without it.
    await context.expect.poll(() => count("PUBLISH") - count("WAIT")).toBe(0);
  });

  test("follows a planned failover that leaves its connection open", async (context) => {
    const { locks, primary, replica, address, isHeld } = await setUp(context, kind);
    await locks.request("warm-up", PATIENT, () => {});
    await sendOnce(replica.url, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
    await sendOnce(replica.url, "REPLICAOF", "NO", "ONE");
    await sendOnce(primary.url, "REPLICAOF", replica.host, `${replica.port}`);
    address.point(replica.port);
    await locks.acquire("x", PATIENT);
    context.expect(await isHeld("x", replica.url)).toBe(true);
  });

  test("all transports of a client share one connection, which uses its database and closes with it", async (context) => {
    const { client, address } = await setUp(context, kind);
    await client.select(3);
    const [first, second] = [createLocks(client.adapter()), createLocks(client.adapter())];
    const leases = [await first.acquire("a", PATIENT), await second.acquire("b", PATIENT)];
    context.expect(await createLocks(client.adapter({})).tryAcquire("a")).toBeNull();
    await Promise.all(leases.map((lease) => lease.release()));
    context.expect(address.connections).toBe(2);
    await client.close();
    await context.expect.poll(() => address.connections, { message: "a connection stayed open" }).toBeFalsy();
    await expectBackendError(first.acquire("a"), /not connected/, /connect\(\)/);
  });

  test("without the option there is no WAIT and no extra connection", async (context) => {
    const { client, address, count } = await setUp(context, kind);
    for (const options of [{}, { replicas: 0 }]) await createLocks(client.adapter(options)).request("x", () => {});
    context.expect([count("WAIT"), count("PUBLISH"), address.accepted]).toEqual([0, 0, 1]);
  });
});

// One at a time, because so many calls would starve the other tests in this process.
test.for(KINDS)(
  "%s: a stalled replica blocks neither the application nor one request after another",
  async (kind, context) => {
    const { locks, link, primary, count } = await setUp(context, kind);
    await locks.request("warm-up", PATIENT, () => {});
    const before = count("WAIT");
    link.blackhole(true);
    const calls = Promise.all(Array.from({ length: 2000 }, (_, index) => unconfirmed(locks.acquire(`${index}`))));
    const clients = async () => (await sendOnce(primary.url, "CLIENT", "LIST", "TYPE", "normal")).split("\n");
    // The application's connection is the oldest.
    await expect
      .poll(async () => (await clients()).findIndex((line) => /flags=b/.test(line)), {
        message: "no other connection waited",
      })
      .toBeGreaterThan(0);
    await calls;
    context.expect(count("WAIT") - before).toBeLessThan(10);
  },
);

test("node-redis: WAIT follows the write even if the client has the asap option", async ({ onTestFinished }) => {
  const { primary, stop } = await startReplicatedPair();
  onTestFinished(stop);
  let sent = "";
  const proxy = await startTcpProxy(primary.port, undefined, (bytes, direction) => {
    if (direction === "requests") sent += bytes;
  });
  onTestFinished(proxy.close);
  const client = await createClient({ url: proxy.url }).connect();
  onTestFinished(() => client.destroy());
  await using locks = createLocks(nodeRedis(client.asap(), { replicas: 1 }));

  await locks.acquire("x", PATIENT);

  expect(sent.lastIndexOf("\nWAIT\r")).toBeGreaterThan(sent.lastIndexOf("\nEVAL"));
});
