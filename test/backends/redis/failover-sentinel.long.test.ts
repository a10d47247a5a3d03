import { test } from "vitest";
import { survivesFailovers } from "./survives-failovers.ts";

test.concurrent.each([1, 2])(
  "repeated Sentinel failovers admit a second holder with every client, unless replicas is %i",
  (replicas) =>
    survivesFailovers(["ioredis 5", "ioredis 6", "node-redis 5", "node-redis 6"], {
      replicas,
      failovers: 10,
      processes: 3,
    }),
  600_000,
);
