import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, Redis } from "ioredis";
import { afterAll, describe, expect, inject, test, vi } from "vitest";
import { ioredis } from "../../adapters/ioredis.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { type Connect, PUBSUB_CLIENTS } from "../support/redis/clients.ts";
import { sendOnce } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";

vi.setConfig({ testTimeout: 60_000 });

// These tests create ACL users.
const privateRedis = await startRedis();
const { url } = privateRedis;

const cleanUps: (() => unknown)[] = [];
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
  await privateRedis.stop();
});

function locksOver(transport: Transport): Locks {
  const locks = createLocks(transport, { prefix: inject("redisPrefix"), wait: "40s" });
  cleanUps.push(() => locks.close());
  return locks;
}

/**
 * Runs competing callers until each has held the lock five times and `enough` is true. Returns the highest number of
 * concurrent holders.
 */
async function takeTurns(name: string, all: Locks[], enough = async () => true): Promise<number> {
  const turns = all.map(() => 0);
  let inside = 0;
  let most = 0;
  let over = false;
  const work = async (locks: Locks, index: number) => {
    while (!over) {
      await locks.request(name, async () => {
        most = Math.max(most, ++inside);
        await sleep(20);
        inside--;
        turns[index]!++;
      });
      over ||= turns.every((count) => count >= 5) && (await enough());
    }
  };
  await Promise.all(all.map(work));
  return most;
}

describe.concurrent("the lock stays exclusive and no caller starves when PUBLISH does not count the subscribers", () => {
  test("after a planned failover behind one address leaves the subscriptions on the old primary", async ({
    expect,
    task,
  }) => {
    const old = await startRedis({ args: ["--repl-diskless-sync-delay", "0"] });
    cleanUps.push(() => old.stop());
    const replica = await startRedis({ args: ["--replicaof", old.host, `${old.port}`] });
    cleanUps.push(() => replica.stop());
    const says = (line: string) => async () => (await sendOnce(replica.url, "INFO", "replication")).includes(line);
    await expect.poll(says("master_link_status:up"), { message: "the replica is not ready" }).toBe(true);
    const address = await startTcpProxy(old.port);
    cleanUps.push(() => address.close());
    const reconnectOnError = ({ message }: Error) => (message.startsWith("READONLY") ? 2 : false);
    const all = Array.from({ length: 5 }, () => {
      const client = new Redis(address.url, { reconnectOnError }).on("error", () => {});
      cleanUps.push(() => client.disconnect());
      return locksOver(ioredis(client));
    });
    expect(await takeTurns(task.id, all)).toBe(1);

    address.point(replica.port);
    await sendOnce(old.url, "FAILOVER", "TO", replica.host, `${replica.port}`);
    await expect.poll(says("role:master"), { message: "the replica was not promoted" }).toBe(true);
    expect(await takeTurns(task.id, all)).toBe(1);
  });

  test("on a Cluster, with an adapter that has no nodes()", async ({ task }) => {
    const all = Array.from({ length: 5 }, () => {
      const client = new Cluster(inject("clusterNodes")).on("error", () => {});
      cleanUps.push(() => client.disconnect());
      const { nodes: _, ...transport } = ioredis(client);
      return locksOver(transport);
    });
    expect(await takeTurns(task.id, all)).toBe(1);
  });
});

describe.concurrent.each(["ioredis 6", "node-redis 6"])(
  "%s: a process keeps acquiring the lock and resubscribes",
  (kind) => {
    async function connected(address: string): Promise<Transport> {
      const { transport, close } = await (PUBSUB_CLIENTS[kind] as Connect)(address);
      cleanUps.push(async () => void (await close()));
      return transport;
    }

    test("after the network silently drops its subscription", async ({ task }) => {
      const { hostname, port } = new URL(url);
      const way = await startTcpProxy(Number(port), hostname);
      cleanUps.push(() => way.close());
      const { wakeups } = await connected(way.url);
      const all = [locksOver(await connected(url)), locksOver({ ...(await connected(url)), wakeups: wakeups! })];
      await takeTurns(task.id, all);
      way.forget();
      const before = way.accepted;
      await takeTurns(task.id, all, async () => way.accepted > before);
    });

    test("after its user temporarily loses permission to subscribe", async ({ task }) => {
      const user = `turns-${randomBytes(6).toString("hex")}`;
      const permit = (...rules: string[]) => sendOnce(url, "ACL", "SETUSER", user, ...rules);
      await permit("on", ">secret", "~*", "&*", "+@all");
      const all = [locksOver(await connected(url)), locksOver(await connected(url.replace("//", `//${user}:secret@`)))];
      const subscribed = async () =>
        (await sendOnce(url, "CLIENT", "LIST"))
          .split("\n")
          .some((line) => / sub=1 .* user=/.test(line) && line.includes(user));
      await takeTurns(task.id, all, subscribed);
      // The server closes the user's subscribed connections.
      await permit("resetchannels");
      expect(await subscribed()).toBe(false);
      await takeTurns(task.id, all);
      await permit("&*");
      await takeTurns(task.id, all, subscribed);
    });
  },
);
