// The releases of ioredis on which the handshakes and the Cluster are tested.
import { createRequire } from "node:module";

export interface IoredisRelease {
  name: string;
  load(): typeof import("ioredis");
}

const require = createRequire(import.meta.url);

export const IOREDIS_RELEASES: IoredisRelease[] = [
  { name: "ioredis 5", load: () => require("ioredis5") },
  { name: "ioredis 6", load: () => require("ioredis") },
];
