import { CLUSTER_CLIENTS } from "../clients/redis-cluster.ts";
import { testIdleCluster } from "./cluster.ts";

const SAMPLE = ["ioredis 5", "ioredis 5 with auto-pipelining", "ioredis 6", "node-redis 6"];

testIdleCluster(CLUSTER_CLIENTS.filter(({ name }) => SAMPLE.includes(name)));
