// A Cluster has replicas, and closes idle connections. A client that then forgets the primary sends its scripts to a
// replica, which responds with READONLY instead of a redirection.
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, test } from "vitest";
import { command } from "../../../../adapters/command.ts";
import { createLocks } from "../../../../src/index.ts";
import { decodeReply, respClient, sendOnce } from "../../../support/redis/resp.ts";
import type { RedisServer } from "../../../support/servers/redis.ts";
import { startReplicatedCluster } from "../../../support/servers/redis-cluster.ts";
import type { ClusterClient } from "../clients/redis-cluster.ts";
import { SECRET } from "../entries.ts";
import { uniquePrefix } from "../fixture.ts";

export function testIdleCluster(clients: ClusterClient[]): void {
  let servers: RedisServer[] = [];
  const sendToAll = (...args: string[]) => Promise.all(servers.map(({ url }) => sendOnce(url, ...args)));

  beforeAll(async () => {
    ({ servers } = await startReplicatedCluster());
  });
  afterAll(() => Promise.all(servers.map((server) => server.stop())));

  describe("locks work after a Cluster with replicas closes idle connections", () => {
    for (const client of clients) {
      test.concurrent(client.name, async ({ expect }) => {
        await using stack = new AsyncDisposableStack();
        const primary = servers[0] as RedisServer;
        const options = { prefix: uniquePrefix(), ttl: "10m", wait: "20s", commandTimeout: "20s" } as const;
        const plain = stack.adopt(respClient(primary.url), (plain) => plain.close());
        const holder = stack.use(
          createLocks(
            command((args) => plain.send(...args).then(decodeReply)),
            options,
          ),
        );
        const held = await holder.acquire("job");

        const username = crypto.randomUUID();
        await sendToAll("ACL", "SETUSER", username, "on", `>${SECRET}`, "~*", "&*", "+@all");
        const connection = await client.open(
          { host: primary.host, port: primary.port },
          { username, password: SECRET },
        );
        stack.defer(async () => void (await connection.close()));
        const locks = stack.use(createLocks(connection.transport, options));
        await locks.request("before", () => {});

        // A short `timeout` setting would also close the connections of a test that has stalled.
        await sendToAll("CLIENT", "KILL", "USER", username);
        // A client that has not noticed yet would send on the closed connection, and recover because of that.
        await sleep(200);

        expect(await locks.tryAcquire("job", { maxOutage: "20s" })).toBeNull();
        await held.release();
        expect(await locks.request("job", () => holder.tryAcquire("job"))).toBeNull();
      });
    }
  });
}
