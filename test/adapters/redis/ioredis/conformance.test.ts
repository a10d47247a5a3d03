import { describe } from "vitest";
import { CLUSTER_CLIENTS } from "../../../support/redis/clients.ts";
import { testClusterConformance } from "../../../support/redis/conformance.ts";

describe("ioredis 6, Cluster", () => testClusterConformance(CLUSTER_CLIENTS["ioredis 6"]));
