import { describe } from "vitest";
import { CLUSTER_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance } from "../../support/redis/conformance.ts";
import { CLIENT_SUITE } from "../../support/short-suite.ts";

// ioredis-6-cluster.test.ts runs the whole suite on the Cluster.
const { "ioredis 6": _, ...others } = CLUSTER_CLIENTS;

for (const [name, connect] of Object.entries(others))
  describe.concurrent(name, () => testClusterConformance(connect, { only: CLIENT_SUITE }));
