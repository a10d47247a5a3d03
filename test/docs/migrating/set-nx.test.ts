// Follows the migration of an existing lock on Redis, over TCP and with Upstash's client.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test, vi } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, isLockError, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { serveHttp } from "../../support/network/http.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import { ACQUIRE_OR_NULL, optionsInCell, PAGE, portWithNull, SET_NX_PAGE } from "./ports/page.ts";

/** Both kinds of instance, under a prefix of their own. The old code's key is `oldKey`. */
async function startInstances(oldKey: string) {
  const testPrefix = `${inject("redisPrefix")}${randomUUID()}:`;
  const oldClient = new Redis(inject("redisUrl"), { keyPrefix: testPrefix });
  const lockClient = new Redis(inject("redisUrl"), clientOptions);

  const createWithPrefix = (transport: Transport, { prefix }: LocksOptions) =>
    createLocks(transport, { prefix: testPrefix + prefix });
  const setUp = new AsyncFunction(
    "createLocks",
    "ioredis",
    "redis",
    `${sampleBody(SET_NX_PAGE, "createLocks(")} return locks;`,
  );
  const locks: Locks = await setUp(createWithPrefix, ioredis, lockClient);

  const releaseOldLock = () => oldClient.del(oldKey);
  onTestFinished(async () => {
    await Promise.all([locks.close(), releaseOldLock()]);
    for (const client of [oldClient, lockClient]) client.disconnect();
  });
  return { locks, releaseOldLock, acquireOldLock: () => oldClient.set(oldKey, randomUUID(), "EX", 1800, "NX") };
}

async function checkKey(oldKey: string): Promise<void> {
  const { locks, acquireOldLock } = await startInstances(oldKey);

  await new AsyncFunction("locks", "acquireOldLock", sampleBody(SET_NX_PAGE, "acquireOldLock"))(locks, acquireOldLock);
}

test("the check of the key passes if the keys match", async () => {
  await expect(checkKey("lock:cache")).resolves.toBeUndefined();
});

test("the check of the key notices a keyPrefix of the old client", async () => {
  await expect(checkKey("app:lock:cache")).rejects.toThrow("different keys");
});

test("in the first deploy, waiting callers never overlap with old ones, and both kinds get the lock", async () => {
  const { locks, acquireOldLock, releaseOldLock } = await startInstances("lock:cache");
  let running = 0;
  let mostAtOnce = 0;
  async function rebuildCache(): Promise<void> {
    mostAtOnce = Math.max(mostAtOnce, ++running);
    await sleep(10);
    running--;
  }

  async function runOldCaller(): Promise<void> {
    while (!(await acquireOldLock())) await sleep(10);
    await rebuildCache();
    await releaseOldLock();
  }

  const runNewCaller = () => locks.request("cache", { wait: "2m" }, rebuildCache);

  await Promise.all(Array.from({ length: 10 }, () => [runOldCaller(), runNewCaller()]).flat());

  expect(mostAtOnce).toBe(1);
});

const SYNC_TOKEN = "upstash-sync-token";

async function startUpstash(): Promise<RestServer> {
  const backend = await startRedis();
  const server = await startRestServer({ redisUrl: backend.url });
  onTestFinished(() => server.close().then(() => backend.stop()));
  return server;
}

function runPort(url: string, token: string, work: (redis: UpstashRedis) => unknown): Promise<void> {
  const redis = new UpstashRedis({ url, token });
  const process = { env: { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: token } };
  const scope = { createLocks, isLockError, upstash, redis, process, sendReport: () => work(redis) };
  const body = ACQUIRE_OR_NULL + sampleBody(PAGE, "new Lock(");

  return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
}

// An Upstash replica waits for the writes up to the token that a read carries.
test("the first read inside the lock carries the sync token of the acquisition", async () => {
  const server = await startUpstash();
  const exchanges: { received: unknown; issued: string }[] = [];
  const gateway = await serveHttp(async ({ url, headers }, body, response) => {
    const issued = `token-${exchanges.length}`;
    exchanges.push({ received: headers[SYNC_TOKEN], issued });

    const forwarded = {
      authorization: `${headers.authorization}`,
      "upstash-encoding": `${headers["upstash-encoding"]}`,
    };
    const reply = await fetch(server.url + url, { method: "POST", body, headers: forwarded });
    response.writeHead(reply.status, { [SYNC_TOKEN]: issued }).end(await reply.text());
  });
  onTestFinished(gateway.close);

  let untilRead: typeof exchanges = [];
  await runPort(gateway.url, server.token, async (redis) => {
    await redis.get("done");
    untilRead = [...exchanges];
  });

  const [acquisition, firstRead] = untilRead.slice(-2);
  expect(firstRead).toMatchObject({ received: acquisition?.issued });
});

test("the port of a SET NX loop outlasts an outage that is longer than its attempts", async () => {
  const { url, token, faults } = await startUpstash();
  await using locks = createLocks(upstash(new UpstashRedis({ url, token })));
  const runLoop = portWithNull("redis.set(", optionsInCell(SET_NX_PAGE, "wait: Infinity, maxOutage"));
  const work = vi.fn();

  faults.next("reset", { times: Infinity });
  await Promise.all([runLoop(locks, "cache", work), sleep(1200).then(() => faults.clear())]);

  expect(work).toHaveBeenCalledOnce();
});
