import { CLUSTER_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance } from "../../support/redis/conformance.ts";

testClusterConformance(CLUSTER_CLIENTS["ioredis 6"]);
