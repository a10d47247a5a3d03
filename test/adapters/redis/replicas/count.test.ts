import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { describe, type TestContext, test } from "vitest";
import { waitForAllReplicas } from "../../../../adapters/redis/replica-count.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { type RedisOptions, type RedisServer, startRedis } from "../../../support/servers/redis.ts";
import { startReplica, startReplicatedPair, untilReplicating } from "../../../support/servers/redis-replica.ts";
import { until } from "../../../support/until.ts";
import { CLIENTS, KINDS, type Kind } from "./clients.ts";

const PATIENT = { wait: "1m" };
const FAST_SYNC = ["--repl-diskless-sync-delay", "0"];

const MISSING = /not connected.* DEL holdfast\.replicas/;
const BEHIND = /loading its data, lagging or unreachable(?!.*DEL)/;

const unconfirmed = (call: Promise<unknown>, hint = MISSING) =>
  expectBackendError(call, /only 0 of 1 required replicas/, hint);
const untilInfo = ({ url }: RedisServer, text: string) =>
  until(async () => (await sendOnce(url, "INFO", "replication")).includes(text), `INFO did not show ${text}`);
const promote = ({ url }: RedisServer) => sendOnce(url, "REPLICAOF", "NO", "ONE");

/** Starts servers and clients that end with the test. */
function toolsOf({ onTestFinished }: TestContext, kind: Kind) {
  async function stoppedLater<T extends { stop(): Promise<void> }>(starting: Promise<T>): Promise<T> {
    const started = await starting;
    onTestFinished(started.stop);
    return started;
  }
  /** A new client, which knows nothing about earlier requests. */
  async function locksAt({ url }: { url: string }): Promise<Locks> {
    const client = await CLIENTS[kind](url);
    const locks = createLocks(client.adapter({ replicas: "all" }), { ttl: "5m", commandTimeout: "30s" });
    onTestFinished(async () => {
      await locks.close({ grace: 0 });
      await client.close();
    });
    return locks;
  }
  return {
    locksAt,
    stoppedLater,
    server: (options?: RedisOptions) => stoppedLater(startRedis({ args: FAST_SYNC, ...options })),
    /** A primary that has counted its replica. */
    async pair() {
      const pair = await stoppedLater(startReplicatedPair());
      const locks = await locksAt(pair.primary);
      return { ...pair, locks, token: (await locks.acquire("held", PATIENT)).handOver() };
    },
  };
}

describe.concurrent.each(KINDS)('%s with replicas: "all"', (kind) => {
  test("after a planned failover, only the new primary grants locks", async (context) => {
    const { pair, locksAt } = toolsOf(context, kind);
    const { primary, replica } = await pair();
    await promote(replica);
    await untilInfo(primary, "connected_slaves:0");
    await unconfirmed((await locksAt(primary)).tryAcquire("x"));
    const locks = await locksAt(replica);
    context.expect(await locks.tryAcquire("held")).toBeNull();
    context.expect(await locks.tryAcquire("x")).toMatchObject({ held: true });
  });

  test("no lock is granted while the replicas cannot be counted", async (context) => {
    const { primary, locks } = await toolsOf(context, kind).pair();

    await sendOnce(primary.url, "DEL", "holdfast.replicas");
    await sendOnce(primary.url, "HSET", "holdfast.replicas", "other", "data");

    await expectBackendError(
      locks.tryAcquire("x"),
      /could not confirm the request.*WRONGTYPE/,
      /replicas are connected/,
    );
  });

  test("an old primary grants locks again if another replica joins it, a known limit", async (context) => {
    const { pair, locksAt, stoppedLater } = toolsOf(context, kind);
    const { primary, replica, locks } = await pair();
    await promote(replica);
    await untilInfo(primary, "connected_slaves:0");

    await stoppedLater(startReplica(primary));

    const leases = [await (await locksAt(replica)).acquire("x", PATIENT), await locks.acquire("x", PATIENT)];
    context.expect(leases).toMatchObject([{ held: true }, { held: true }]);
  });

  test("a release that reaches the old primary reports a loss, a known limit", async (context) => {
    const { pair, locksAt } = toolsOf(context, kind);
    const { replica, locks: onOldPrimary } = await pair();
    await promote(replica);
    const onNewPrimary = await locksAt(replica);
    const lease = await onNewPrimary.acquire("x", PATIENT);

    context.expect(await onOldPrimary.restore(lease.handOver()).release()).toBe(false);
    context.expect(await onNewPrimary.query("x")).toMatchObject({ held: true });
  });

  test("a single server grants locks, and a replica that joins counts from the next request", async (context) => {
    const { server, stoppedLater, locksAt } = toolsOf(context, kind);
    const primary = await server();
    const locks = await locksAt(primary);
    context.expect(await locks.tryAcquire("alone")).toMatchObject({ held: true });
    const replica = await stoppedLater(startReplica(primary));
    await untilReplicating(primary);
    await replica.kill("SIGSTOP");
    await unconfirmed(locks.tryAcquire("x"), BEHIND);
  });

  test("a missing replica stops locks until the operator deletes the count", async (context) => {
    const { primary, replica, locks } = await toolsOf(context, kind).pair();
    await replica.stop();
    await untilInfo(primary, "connected_slaves:0");
    await unconfirmed(locks.tryAcquire("x"));
    context.expect(await sendOnce(primary.url, "DEL", "holdfast.replicas")).toBe("1");
    context.expect(await locks.tryAcquire("y")).toMatchObject({ held: true });
  });
});

describe.concurrent("the count", () => {
  const kind = "ioredis 6";

  test.for([
    ["an append-only file", ["--appendonly", "yes", "--appendfsync", "always"]],
    ["a snapshot", []],
  ] as const)("survives a restart from %s while the replica is promoted", async ([, persistence], context) => {
    const { server, stoppedLater, locksAt } = toolsOf(context, kind);
    const dir = await mkdtemp(join(tmpdir(), "holdfast-restart-"));
    context.onTestFinished(() => rm(dir, { recursive: true }));
    const options = { dir, args: [...FAST_SYNC, ...persistence] };
    const primary = await server(options);
    const replica = await stoppedLater(startReplica(primary));
    await untilReplicating(primary);
    await (await locksAt(primary)).request("x", PATIENT, () => {});
    await sendOnce(primary.url, "SAVE");
    await primary.kill("SIGKILL");
    await promote(replica);
    const restarted = await server({ ...options, port: primary.port });
    await unconfirmed((await locksAt(restarted)).tryAcquire("x"));
  });

  test("starts again after a promotion, but not after repl-backlog-ttl", async (context) => {
    const { pair, stoppedLater, locksAt } = toolsOf(context, kind);
    const { replica: promoted, failOver } = await pair();
    await failOver();
    await sendOnce(promoted.url, "CONFIG", "SET", "repl-backlog-ttl", "1");
    await untilInfo(promoted, "repl_backlog_active:0");
    const locks = await locksAt(promoted);
    context.expect(await locks.tryAcquire("alone")).toMatchObject({ held: true });

    const replica = await stoppedLater(startReplica(promoted));
    await untilReplicating(promoted);
    await locks.acquire("replicated", PATIENT);
    await promote(replica);
    await untilInfo(promoted, "repl_backlog_active:0");
    await unconfirmed(locks.tryAcquire("x"));
  });

  test("starts again on a server that is demoted and promoted between two requests", async (context) => {
    const { primary, replica, locks } = await toolsOf(context, kind).pair();
    await promote(replica);
    await sendOnce(primary.url, "REPLICAOF", replica.host, `${replica.port}`);
    await untilReplicating(replica);
    await replica.kill("SIGKILL");
    await promote(primary);
    context.expect(await locks.tryAcquire("x")).toMatchObject({ held: true });
  });

  test("lets a holder renew on a promoted replica that is out of memory", async (context) => {
    const { pair, locksAt } = toolsOf(context, kind);
    const { replica, failOver, token } = await pair();
    await failOver();
    await sendOnce(replica.url, "CONFIG", "SET", "maxmemory", "1");
    const restored = (await locksAt(replica)).restore(token);
    await restored.extend();
    context.expect(restored.held).toBe(true);
  });

  test("is awaited with a second WAIT on a new connection", async (context) => {
    const { server, stoppedLater, locksAt } = toolsOf(context, kind);
    const primary = await server();
    await stoppedLater(startReplica(primary));
    await untilReplicating(primary);
    // A replica only acknowledges a write when a WAIT blocks, or once a second, so `WAIT 0` does not count it.
    context.expect(await (await locksAt(primary)).tryAcquire("x")).toMatchObject({ held: true });
  });

  test("is awaited with a second WAIT, which confirms nothing after a change of role", async (context) => {
    const { pair, locksAt } = toolsOf(context, kind);
    const { primary, replica, link } = await pair();

    let isHeldBack = false;
    const address = await startTcpProxy(primary.port, undefined, (bytes) => {
      if (isHeldBack || !bytes.includes("holdfast.replicas")) return;
      isHeldBack = true;
      address.blackhole(true, "replies");
    });
    context.onTestFinished(address.close);
    link.blackhole(true);
    const call = expectBackendError((await locksAt(address)).tryAcquire("x"), /could not confirm|no response/, /Check/);
    await context.expect
      .poll(() => sendOnce(primary.url, "EXISTS", "lock:x"), { message: "the request did not arrive" })
      .toBe("1");
    await promote(replica);
    await sendOnce(primary.url, "REPLICAOF", replica.host, `${replica.port}`);
    await untilInfo(primary, "master_link_status:up");
    await promote(primary);
    await sendOnce(replica.url, "REPLICAOF", primary.host, `${primary.port}`);
    await untilReplicating(primary);
    context.expect(await sendOnce(primary.url, "EXISTS", "lock:x")).toBe("0");
    address.blackhole(false);
    await call;
  });

  test.for([
    ["does not list the replicas", "'replication'", "'persistence'"],
    ["is disabled", "'INFO'", "'DISABLED'"],
    ["is not allowed in scripts", "'INFO', 'replication'", "'CONFIG', 'GET', 'save'"],
    ["is disabled on Valkey", /^/, "do return redis.error_reply('ERR Unknown command called from script') end "],
  ] as const)("is refused, with the advice to use a number, if INFO %s", async ([, call, instead], context) => {
    const redis = new Redis((await toolsOf(context, kind).server()).url);
    context.onTestFinished(() => redis.disconnect());
    const send = ([name = "", ...args]: string[]) =>
      name === "EVAL" ? redis.call(name, `${args.shift()}`.replace(call, instead), ...args) : redis.call(name, ...args);
    await context.expect(waitForAllReplicas(send, await redis.client("ID"), 0)).rejects.toMatchObject({
      kind: "permanent",
      hint: 'This server cannot support "all", so set "replicas" to your number of replicas',
    });
  });

  test.for(["+info", "~holdfast.replicas"])(
    "ends a wait and names the permissions with only %s",
    async (rule, context) => {
      const { server, locksAt } = toolsOf(context, kind);
      const primary = await server();
      const locks = await locksAt(primary);
      await locks.query("x");
      await sendOnce(primary.url, "ACL", "SETUSER", "default", "-info", "resetkeys", "~*lock:*", rule);
      await expectBackendError(locks.acquire("x", { wait: Infinity }), /could not count/, /\+info ~holdfast\.replicas/);
      await context.expect
        .poll(() => sendOnce(primary.url, "EXISTS", "lock:x"), { message: "the lock was not released" })
        .toBe("0");
      await sendOnce(primary.url, "ACL", "SETUSER", "default", "+info", "~holdfast.replicas");
      context.expect(await locks.tryAcquire("x")).toMatchObject({ held: true });
    },
  );
});
