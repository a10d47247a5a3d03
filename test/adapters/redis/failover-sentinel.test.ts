import { test } from "vitest";
import { survivesFailovers } from "./survives-failovers.ts";

test("a Sentinel failover admits a second holder, unless replicas is set", () =>
  survivesFailovers(["ioredis 6", "node-redis 6"], { replicas: 1, failovers: 2, processes: 2 }));
