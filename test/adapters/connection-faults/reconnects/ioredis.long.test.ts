import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { describe } from "vitest";
import { testReconnects } from "./ioredis.ts";

describe.concurrent.each([
  ["ioredis 5", Redis5 as unknown as typeof Redis],
  ["ioredis 6", Redis],
])("%s", (_, Client) => testReconnects(Client, { delays: 1, sentinelTimeout: 1 }));
