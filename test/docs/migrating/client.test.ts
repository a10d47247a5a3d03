/** Checks that the client of docs/migrating/libraries.md finds the old library's locks, and what happens without its advice. */
import { Redis, type RedisOptions } from "ioredis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createLocks, type Locks } from "../../../src/index.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { Redlock5, SesameRedlock } from "./ports/libraries.ts";
import { runSetup } from "./ports/page.ts";

const MINUTE = 60_000;

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

function createAppClient(options: RedisOptions = {}): Redis {
  const redis = new Redis(server.port, server.host, options);
  onTestFinished(() => redis.disconnect());
  return redis;
}

async function setUp(
  redis: Redis,
  overrides: RedisOptions = {},
  prefix = "",
): Promise<{ locks: Locks; lockClient: Redis }> {
  const { lockClient, transport } = await runSetup(redis, overrides);
  onTestFinished(() => lockClient.disconnect());
  return { locks: createLocks(transport, { prefix }), lockClient };
}

async function seesLock(name: string, redis: Redis, overrides?: RedisOptions, prefix?: string): Promise<boolean> {
  const { locks } = await setUp(redis, overrides, prefix);
  return (await locks.query(name)).held;
}

test("after select(), the duplicate only sees redlock's lock if it is given the database", async () => {
  const redis = createAppClient();
  await redis.select(2);

  await new Redlock5([redis]).acquire(["selected"], MINUTE);

  expect(await seesLock("selected", redis)).toBe(false);
  expect(await seesLock("selected", redis, { db: 2 })).toBe(true);
});

test.each([
  [{}, 0],
  [{ db: 3 }, 3],
])("@sesamecare-oss/redlock with %j locks in database %i, not in its client's", async (settings, db) => {
  const redis = createAppClient({ db: 2 });

  await new SesameRedlock([redis], settings).acquire([`sesame:${db}`], MINUTE);

  expect(await seesLock(`sesame:${db}`, redis)).toBe(false);
  expect(await seesLock(`sesame:${db}`, redis, { db })).toBe(true);
});

test("a keyPrefix that moves to prefix names the same key", async () => {
  const redis = createAppClient({ keyPrefix: "app:" });

  await new Redlock5([redis]).acquire(["prefixed"], MINUTE);

  expect(await seesLock("prefixed", redis, { keyPrefix: "" }, "app:")).toBe(true);
});

test("the copy of a lazy client without an offline queue acquires in its first attempt", async () => {
  const { locks } = await setUp(createAppClient({ lazyConnect: true, enableOfflineQueue: false }));

  await using lease = await locks.tryAcquire("lazy");

  expect(lease).toMatchObject({ held: true });
});
