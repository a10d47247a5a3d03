import { CLUSTER_CLIENTS } from "./clients/redis-cluster.ts";
import { testIdleCluster } from "./idle-cluster.ts";

testIdleCluster(CLUSTER_CLIENTS);
