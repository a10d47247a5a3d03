// Multi-key locks on long lists of names, with the checks of test/support/long-lists.ts.
import { expect, inject, onTestFinished, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { checkLongLists } from "../../support/long-lists.ts";
import { CLUSTER_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import type { Connection } from "../../support/stores/store.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import type { Order } from "./entries/scenarios.ts";
import { useWorker } from "./workerd.ts";

const runInWorker = await useWorker<Order>("scenarios.ts");

async function startPoolOfOne(): Promise<Connection> {
  const server = await startPostgres();
  const pool = poolAt(server.url, 1);
  return { transport: database(pool), close: () => pool.end().finally(server.stop) };
}

test.each([
  ["on a Cluster", () => CLUSTER_CLIENTS["ioredis 6"](inject("clusterNodes"))],
  ["over REST", () => overRest(REST_CLIENTS.REST)(inject("redisUrl"))],
  ["on a pool of one", startPoolOfOne],
])("overlapping long lists take turns %s", async (_, connect) => {
  const { transport, close } = await connect();
  onTestFinished(async () => void (await close()));

  await checkLongLists(transport, { prefix: `${inject("redisPrefix")}${crypto.randomUUID()}:` });
});

test.each(["Durable Objects", "D1"] as const)("overlapping long lists take turns on %s", async (backend) => {
  expect(await runInWorker({ scenario: "long lists", backend })).toBe("passed");
});
