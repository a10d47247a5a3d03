// Runs the conformance test that the other files leave out on the shared servers, with every client.
import { afterAll, describe } from "vitest";
import { CLIENTS, CLUSTER_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance, testConformance } from "../../support/redis/conformance.ts";
import { startOwnCluster, startRedis } from "../../support/servers/redis.ts";
import { FLUSHES_SCRIPTS } from "../../support/short-suite.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

const server = await startRedis();
const cluster = await startOwnCluster();
afterAll(() => Promise.all([server.stop(), cluster.stop()]));

// One at a time, so that no other test loads a script again between the flush and its use.
const runs = { only: FLUSHES_SCRIPTS, withFair: true, concurrency: 1 };

describe.each(Object.entries(CLIENTS))("%s", (_, connect) => testConformance(connect, runs, server.url));

describe.each(Object.entries(REST_CLIENTS))("%s", (_, speak) => testConformance(overRest(speak), runs, server.url));

describe.each(Object.entries(CLUSTER_CLIENTS))("%s, Cluster", (_, connect) =>
  testClusterConformance(connect, runs, cluster.nodes),
);
