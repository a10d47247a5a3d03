import { inject, onTestFinished, test } from "vitest";
import { checkLongLists } from "../../support/long-lists.ts";
import { CLUSTER_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

test.each([
  ["on a Cluster", () => CLUSTER_CLIENTS["ioredis 6"](inject("clusterNodes"))],
  ["over REST", () => overRest(REST_CLIENTS.REST)(inject("redisUrl"))],
])("overlapping long lists take turns %s", async (_, connect) => {
  const { transport, close } = await connect();
  onTestFinished(async () => void (await close()));

  await checkLongLists(transport, { prefix: `${inject("redisPrefix")}${crypto.randomUUID()}:` });
});
