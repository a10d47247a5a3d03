import { CLUSTER_CLIENTS } from "../clients/redis-cluster.ts";
import { testIdleCluster } from "./cluster.ts";

testIdleCluster(CLUSTER_CLIENTS);
