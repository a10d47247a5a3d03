/** Checks that the ports on Upstash send their commands through the application's own client. */
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "@upstash/redis";
import { expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { serveHttp } from "../../support/network/http.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import { ACQUIRE_OR_NULL, optionsInCell, PAGE, portWithNull, SET_NX_PAGE } from "./ports/page.ts";

const SYNC_TOKEN = "upstash-sync-token";

async function startUpstash(): Promise<RestServer> {
  const backend = await startRedis();
  const server = await startRestServer({ redisUrl: backend.url });
  onTestFinished(() => server.close().then(() => backend.stop()));
  return server;
}

function runPort(url: string, token: string, work: (redis: Redis) => unknown): Promise<void> {
  const redis = new Redis({ url, token });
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
  await using locks = createLocks(upstash(new Redis({ url, token })));
  const runLoop = portWithNull("redis.set(", optionsInCell(SET_NX_PAGE, "wait: Infinity, maxOutage"));
  const work = vi.fn();

  faults.next("reset", { times: Infinity });
  await Promise.all([runLoop(locks, "cache", work), sleep(1200).then(() => faults.clear())]);

  expect(work).toHaveBeenCalledOnce();
});
