import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { describe } from "vitest";
import { requireOldest } from "../../../support/drivers/oldest.ts";
import { testReconnects } from "./ioredis.ts";

describe.concurrent.each([
  ["the oldest ioredis", requireOldest("ioredis")],
  ["ioredis 5", Redis5],
  ["the newest ioredis", Redis],
])("%s", (_, Client) => testReconnects(Client, { delays: 1, sentinelTimeout: 1 }));
