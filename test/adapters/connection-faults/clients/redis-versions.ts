// The releases of ioredis and node-redis on which the handshakes and the Cluster are tested.
import { createRequire } from "node:module";
import { requireOldest } from "../../../support/drivers/oldest.ts";

export interface Release<Package> {
  name: string;
  major: number;
  /** Whether it comes from test/adapters/oldest, which only `npm run test:long` installs. */
  isOldest?: boolean;
  /** What the adapter requires of this release. */
  options?: { disableOfflineQueue: true };
  load(): Package;
}

export type IoredisRelease = Release<typeof import("ioredis")>;
export type NodeRedisRelease = Release<typeof import("redis")>;

const require = createRequire(import.meta.url);

export const IOREDIS_RELEASES: IoredisRelease[] = [
  { name: "ioredis 5.0", major: 5, isOldest: true, load: () => requireOldest("ioredis") },
  { name: "ioredis 5", major: 5, load: () => require("ioredis5") },
  { name: "ioredis 6", major: 6, load: () => require("ioredis") },
];

export const NODE_REDIS_RELEASES: NodeRedisRelease[] = [
  { name: "node-redis 4.6", major: 4, isOldest: true, load: () => requireOldest("redis46") },
  { name: "node-redis 4", major: 4, load: () => require("redis4") },
  { name: "node-redis 5", major: 5, options: { disableOfflineQueue: true }, load: () => require("redis5") },
  { name: "node-redis 6", major: 6, load: () => require("redis") },
];

/** Version 4 has no `destroy`. */
export function closeNodeRedis(client: { destroy?(): unknown; disconnect?(): unknown }): unknown {
  return client.destroy ? client.destroy() : client.disconnect?.();
}
