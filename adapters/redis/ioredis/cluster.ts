// Sends a command through an ioredis `Cluster`.

import { translateRedirection } from "../errors.ts";
import type { IoredisCluster } from "./client.ts";

interface Cluster extends IoredisCluster {
  refreshSlotsCache?(): void;
}

/**
 * ioredis 5 forgets a primary whose connection has closed, and relies on another node to redirect it. A replica runs a
 * script instead and refuses its first write, so the client has to reload its slots before the next attempt.
 */
export async function callOnCluster(cluster: Cluster, command: [string]): Promise<unknown> {
  try {
    return await cluster.call(...command);
  } catch (error) {
    // Before Redis 7, the script's location comes first.
    if (/\bREADONLY\b/.test(Object(error).message)) cluster.refreshSlotsCache?.();
    throw translateRedirection(error);
  }
}
