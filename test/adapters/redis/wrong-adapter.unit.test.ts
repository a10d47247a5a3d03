import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { expect, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";

// None of these clients connects.
const overRest = () => new UpstashRedis({ url: "https://x.invalid", token: "token" });

test.each<(client: never) => unknown>([ioredis, nodeRedis])(
  "a URL in place of a client is named as the mistake, and not shown",
  (adapter) => {
    expect(() => adapter("redis://:secret@host" as never)).toThrow(/^(?!.*secret).*instead of its URL/);
  },
);

test.each<[string, (client: never) => unknown, () => unknown]>([
  ["ioredis()", nodeRedis, () => new Redis({ lazyConnect: true })],
  ["nodeRedis()", ioredis, createClient],
  ["upstash()", ioredis, overRest],
  ["upstash()", nodeRedis, overRest],
  ["memory()", ioredis, () => ({ set() {} })],
  ["memory()", upstash, () => ({ set() {} })],
])("a client for another adapter is sent to %s", (right, adapter, create) => {
  expect(() => adapter(create() as never)).toThrow(`${right} from "holdfast/`);
});
