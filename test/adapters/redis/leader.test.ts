import { Redis } from "ioredis";
import { afterAll, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type LocksOptions } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { quorum } from "../../../src/quorum.ts";
import { EXPECTED_HISTORIES, runElections } from "../../support/election.ts";
import { CLIENTS, type Connect, type ConnectRest, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
afterAll(() => Promise.all(servers.map((server) => server.stop())));

const CONNECTIONS: [string, Connect][] = [
  ["ioredis", CLIENTS["ioredis 6"]],
  ["node-redis", CLIENTS["node-redis 6"] as Connect],
  ["Valkey GLIDE", CLIENTS["Valkey GLIDE"] as Connect],
  ["Bun's client", CLIENTS.Bun as Connect],
  ["Upstash's REST API", overRest(REST_CLIENTS.REST)],
  ["@upstash/redis", overRest(REST_CLIENTS["@upstash/redis"] as ConnectRest)],
];

test.concurrent.for(CONNECTIONS)(
  "one candidate at a time leads over %s",
  async ([name, connect], { expect, onTestFinished }) => {
    async function open(options: LocksOptions) {
      const { transport, close } = await connect(servers[0].url);
      onTestFinished(async () => void (await close()));
      return createLocks(transport, options);
    }

    expect(await runElections({ lead, open, name })).toEqual(EXPECTED_HISTORIES);
  },
);

test.concurrent("one candidate at a time leads on a quorum", async ({ expect, onTestFinished }) => {
  function open(options: LocksOptions) {
    const clients = servers.map(({ url }) => new Redis(url));
    onTestFinished(() => {
      for (const client of clients) client.disconnect();
    });

    // Without `maxTtl: 0`, servers that have just started would not vote.
    const stores = clients.map((client) => ioredis(client));
    return createLocks(quorum(stores, { maxTtl: 0, timeout: "10s" }), options);
  }

  expect(await runElections({ lead, open })).toEqual(EXPECTED_HISTORIES);
});
