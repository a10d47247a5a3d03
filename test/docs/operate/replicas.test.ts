// Follows the procedures of docs/operate/replicas.md, and checks what it says about `replicas: "all"`.
import { describe, type TestContext, test } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { connect, expectStillHeld, locksOn, untilConnected, works } from "../../support/docs/replica-tools.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { startReplica, startReplicatedPair, untilReplicating } from "../../support/servers/redis-replica.ts";
import { until } from "../../support/until.ts";
import { Operator, PROCEDURES } from "./operator.ts";

test.concurrent("replacing a replica never grants a lock that a replica lacks", async (context) => {
  const operator = await Operator.start(context);

  await operator.follow(PROCEDURES.replace);

  await operator.expectSuccess();
});

test.concurrent("starting the new replica first does", async (context) => {
  const operator = await Operator.start(context);

  await operator.follow(["start"]);

  context.expect(await operator.grantsWithoutOneReplica("1m")).toBe(true);
});

const disconnectReplicas = ({ url }: RedisServer) => sendOnce(url, "CLIENT", "KILL", "TYPE", "replica");
const deleteCount = ({ url }: RedisServer) => sendOnce(url, "DEL", "holdfast.replicas");

/** A primary and its replica, with a holder. */
async function pairInUse(context: TestContext) {
  const pair = await startReplicatedPair();
  context.onTestFinished(pair.stop);
  const locks = locksOn(context, connect(context, pair.primary, "all"));
  return { ...pair, locks, lease: await locks.acquire("held", { wait: "1m" }) };
}

/** A pair whose replica has died without closing its connection, so that the primary still lists it. */
async function pairWithVanishedReplica(context: TestContext) {
  const pair = await pairInUse(context);
  await sendOnce(pair.primary.url, "CONFIG", "SET", "repl-timeout", "600");
  pair.link.forget();
  pair.link.blackhole(true);
  await pair.replica.kill("SIGKILL");
  return pair;
}

async function addReplica(context: TestContext, primary: RedisServer, locks: Locks): Promise<void> {
  context.onTestFinished((await startReplica(primary)).stop);
  await until(async () => {
    await works(locks, "0ms");
    return (await sendOnce(primary.url, "GET", "holdfast.replicas")).startsWith("2 ");
  }, "the new replica was not counted");
}

describe.concurrent('with replicas: "all"', () => {
  test("replacing a replica stops locks from its shutdown until the new one has started", async (context) => {
    const { primary, replica, locks, lease } = await pairInUse(context);
    await replica.stop();
    context.expect(await works(locks)).toBe(false);

    context.onTestFinished((await startReplica(primary)).stop);

    await expectStillHeld(context, lease, locks);
    context.expect(await sendOnce(primary.url, "GET", "holdfast.replicas")).toMatch(/^1 /);
  });

  test("removing a replica stops locks from its shutdown until the count is deleted", async (context) => {
    const { primary, replica, locks, lease } = await pairInUse(context);
    await addReplica(context, primary, locks);
    context.expect(await works(locks, "1m")).toBe(true);
    await replica.stop();
    context.expect(await works(locks)).toBe(false);
    await disconnectReplicas(primary);
    await untilReplicating(primary);
    await deleteCount(primary);
    await expectStillHeld(context, lease, locks);
  });

  test("deleting the replica count only helps after the primary has disconnected a vanished replica", async (context) => {
    const { primary, locks, lease } = await pairWithVanishedReplica(context);
    await addReplica(context, primary, locks);
    await deleteCount(primary);
    context.expect(await works(locks)).toBe(false);

    await disconnectReplicas(primary);
    await untilReplicating(primary);
    context.expect(await works(locks)).toBe(false);
    await deleteCount(primary);
    await expectStillHeld(context, lease, locks);
  });

  test("after a replica's machine reboots, locks resume once repl-timeout has closed its old connection", async (context) => {
    const { primary, replica, locks, lease } = await pairWithVanishedReplica(context);
    await until(async () => /lag=([2-9]|\d\d)/.test(await sendOnce(primary.url, "INFO")), "the replica did not lag");

    const args = ["--replicaof", primary.host, `${primary.port}`];
    context.onTestFinished((await startRedis({ port: replica.port, args })).stop);
    await until(async () => /slave1:\S*state=online/.test(await sendOnce(primary.url, "INFO")), "it did not rejoin");
    // The silent connection could also be another replica behind the same proxy.
    context.expect(await works(locks)).toBe(false);

    await sendOnce(primary.url, "CONFIG", "SET", "repl-timeout", "5");
    await expectStillHeld(context, lease, locks);
    context.expect(await sendOnce(primary.url, "GET", "holdfast.replicas")).toMatch(/^1 /);
  });

  test("two working replicas that share an address are both counted", async (context) => {
    const { primary, replica, locks } = await pairInUse(context);
    const args = ["--replicaof", primary.host, `${primary.port}`, "--replica-announce-port", `${replica.port}`];
    context.onTestFinished((await startRedis({ args })).stop);
    await untilReplicating(primary, 2);
    context.expect(await works(locks, "1m")).toBe(true);

    await replica.stop();
    await untilConnected(primary, 1);
    context.expect(await works(locks)).toBe(false);
  });
});
