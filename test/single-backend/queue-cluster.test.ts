import { randomUUID } from "node:crypto";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Transport, Wakeups } from "../../src/index.ts";
import { CLUSTER_CLIENTS, type ConnectCluster, type ConnectedTransport } from "../support/redis/clients.ts";
import { messageRecorder } from "../support/redis/message-recorder.ts";
import { sendOnce } from "../support/redis/resp.ts";
import { type RedisCluster, type RedisServer, startOwnCluster } from "../support/servers/redis.ts";
import { until } from "../support/until.ts";

vi.setConfig({ testTimeout: 60_000 });

const { "Valkey GLIDE": _, ...PUBSUB_CLIENTS } = CLUSTER_CLIENTS;

const SUBSCRIBED = / sub=[1-9]/;
const SUBSCRIBED_OR_LEFT_OPEN = / sub=[1-9]|cmd=unsubscribe/;

// This file needs its own cluster, because it counts connections and stops a node.
let cluster: RedisCluster;
beforeAll(async () => {
  cluster = await startOwnCluster();
});
afterAll(() => cluster?.stop());

async function countConnections(servers: RedisServer[], state: RegExp): Promise<number> {
  const lists = await Promise.all(servers.map(({ url }) => sendOnce(url, "CLIENT", "LIST")));
  return lists.flatMap((list) => list.split("\n")).filter((line) => state.test(line)).length;
}

/** A channel that no other test uses, because the cluster bus can deliver a message after its test has ended. */
const createChannel = (prefix: string): string => `${prefix}:${randomUUID()}`;

/** Connects a client until the test ends. */
async function openClient(connect: ConnectCluster): Promise<ConnectedTransport> {
  const client = await connect(cluster.nodes);
  onTestFinished(async () => void (await client.close()));
  return client;
}

/** Subscribes until the test ends, or until it calls the returned function. */
async function subscribe(transport: Transport, channel: string, onMessage: (message: string) => void) {
  const unsubscribe = await (transport.wakeups as Wakeups).listen(channel, onMessage);
  onTestFinished(() => unsubscribe());
  return unsubscribe;
}

describe.each(Object.entries(PUBSUB_CLIENTS))("%s on a Cluster", (_name, connect) => {
  // A node only notices a moment later that the previous test has closed its connection.
  beforeEach(async () => {
    const isIdle = async () => (await countConnections(cluster.servers, SUBSCRIBED_OR_LEFT_OPEN)) === 0;
    await until(isIdle, "the previous test's subscriber did not disconnect");
  });

  /** Subscribes to two channels, each through its own transport on the same client. */
  async function subscribeTwice() {
    const { transport, again = () => transport } = await openClient(connect);
    // The first channel's slot is in the last third of the Cluster, and the second channel's is in the first third.
    const channels = [createChannel("{a}"), createChannel("{b}")];
    const { onMessage, received } = messageRecorder();
    const unsubscribes = await Promise.all(channels.map((channel) => subscribe(again(), channel, onMessage)));
    return { channels, received, unsubscribes };
  }

  test("a subscriber receives messages that are published on any node", async () => {
    const { channels, received } = await subscribeTwice();

    const sent: string[] = [];
    for (const { url, port } of cluster.servers) {
      for (const channel of channels) {
        const message = `${channel} on ${port}`;
        await sendOnce(url, "PUBLISH", channel, message);
        sent.push(message);
      }
    }

    await expect.poll(() => [...received].sort()).toEqual(sent.sort());
  });

  test("channels in different slots share one connection", async () => {
    await subscribeTwice();

    expect(await countConnections(cluster.servers, SUBSCRIBED_OR_LEFT_OPEN)).toBe(1);
  });

  test("the connection closes after the last subscription ends", async () => {
    const { unsubscribes } = await subscribeTwice();

    for (const unsubscribe of unsubscribes) unsubscribe();

    await expect.poll(() => countConnections(cluster.servers, SUBSCRIBED_OR_LEFT_OPEN)).toBe(0);
  });
});

// This test comes last, because the node stays down.
test("when a node goes down, its subscribers move to another node", async () => {
  const [stopped, ...survivors] = [...cluster.servers].reverse() as [RedisServer, RedisServer, RedisServer];
  const channel = createChannel("news");
  // Four clients of each kind, so that some subscribe on the node that is stopped.
  const connects = Object.values(PUBSUB_CLIENTS).flatMap((connect) => Array<ConnectCluster>(4).fill(connect));
  const inboxes = await Promise.all(
    connects.map(async (connect) => {
      const { transport } = await openClient(connect);
      const { onMessage, received } = messageRecorder();
      await subscribe(transport, channel, onMessage);
      return received;
    }),
  );
  expect(await countConnections([stopped], SUBSCRIBED)).toBeGreaterThan(0);

  await stopped.stop();
  await expect.poll(() => countConnections(survivors, SUBSCRIBED), { timeout: 40_000 }).toBe(inboxes.length);
  await sendOnce(survivors[0].url, "PUBLISH", channel, "still here");

  await expect.poll(() => inboxes.filter((received) => !received.includes("still here"))).toEqual([]);
});
