import { describe } from "vitest";
import { conformance } from "../../../src/conformance/index.ts";
import { CLIENTS, CLUSTER_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance, testConformance } from "../../support/redis/conformance.ts";

// The folders ioredis and node-redis run longer forms of the suite with these.
const { "ioredis 6": _, "node-redis 6": __, ...clients } = CLIENTS;
const { "ioredis 6": ___, ...clusterClients } = CLUSTER_CLIENTS;

// Run the clients concurrently, because their tests mostly wait.
for (const [name, connect] of Object.entries(clients))
  describe.concurrent(name, () => testConformance(connect, { suite: conformance }));
for (const [name, connect] of Object.entries(clusterClients))
  describe.concurrent(`${name}, Cluster`, () => testClusterConformance(connect, { suite: conformance }));
