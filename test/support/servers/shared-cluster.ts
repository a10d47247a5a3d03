import type { TestProject } from "vitest/node";
import { removeKeys } from "../redis/remove-keys.ts";
import { type ClusterNode, startCluster } from "./redis.ts";
import { assertUndisturbed } from "./shared-guard.ts";

declare module "vitest" {
  interface ProvidedContext {
    clusterNodes: ClusterNode[];
  }
}

/** One Redis Cluster for all tests of an area. It uses the key prefix from shared-redis.ts. */
export default async function setUp(project: TestProject): Promise<() => Promise<void>> {
  const { nodes, servers, stop } = await startCluster();
  project.provide("clusterNodes", nodes);
  if (servers.length) return () => assertUndisturbed(servers.map(({ url }) => url)).finally(stop);

  const { redisPrefix } = project.getProvidedContext();
  return async () => {
    for (const { host, port } of nodes) await removeKeys(`redis://${host}:${port}`, `*${redisPrefix}*`);
  };
}
