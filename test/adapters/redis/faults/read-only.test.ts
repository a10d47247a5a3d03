// With clientOptions, ioredis disconnects after each READONLY error, so on a replica it is rarely connected.
import { once } from "node:events";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { rejection } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startReplicatedPair } from "../../../support/servers/redis-replica.ts";

const LONG_TIME = 60_000;

/** Connects to a replica, which rejects a write, and then its retry on the next connection. */
async function connectToReplica() {
  const { replica, stop } = await startReplicatedPair();
  let reconnectDelay = 0;
  const redis = new Redis(replica.url, { ...clientOptions, retryStrategy: () => reconnectDelay });
  onTestFinished(async () => {
    redis.disconnect();
    await stop();
  });

  const transport = ioredis(redis);
  const write = (timeout: number) => transport.eval("return redis.call('SET', KEYS[1], 1)", ["key"], [], timeout);
  const failToWrite = () =>
    Promise.all([once(redis, "reconnecting"), expect(write(LONG_TIME)).rejects.toThrow("READONLY")]);
  await failToWrite();
  await failToWrite();

  async function errorWhileDisconnected(): Promise<unknown> {
    reconnectDelay = LONG_TIME;
    redis.disconnect(true);
    await once(redis, "reconnecting");

    // The first command waits in the client's queue, and the second in the adapter.
    write(LONG_TIME).catch(() => {});
    return rejection(write(10));
  }
  return { redis, replica, write, errorWhileDisconnected };
}

test("a command that times out while the client reconnects to a replica reports READONLY", async () => {
  const { redis, errorWhileDisconnected } = await connectToReplica();
  await redis.ping();

  expect(await errorWhileDisconnected()).toMatchObject({
    message: expect.stringContaining("READONLY"),
    hint: expect.stringContaining("Connect to the primary"),
  });
});

test("READONLY is no longer reported once a command has succeeded", async () => {
  const { redis, replica, write, errorWhileDisconnected } = await connectToReplica();
  await sendOnce(replica.url, "REPLICAOF", "NO", "ONE");
  await redis.ping();
  await write(LONG_TIME);

  expect(await errorWhileDisconnected()).toMatchObject({ message: "the client is not connected" });
});
