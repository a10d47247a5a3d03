// What happens to REST requests on a serverless platform: connections die while a function is frozen, and frameworks
// put a cache in front of fetch.
import { once } from "node:events";
import { Redis as UpstashRedis } from "@upstash/redis";
import { afterAll, beforeAll, expect, inject, test, vi } from "vitest";
import { type Fetch, upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import { createLocks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";
import { withOwnFetch } from "../../support/own-fetch.ts";
import { type RestFixture, restFixture } from "../../support/upstash/fixture.ts";

const prefix = `${inject("redisPrefix")}serverless:`;
const PATIENT = { prefix, ttl: "5m", commandTimeout: "1m" } as const;
let rest: RestFixture;
beforeAll(async () => {
  rest = await restFixture(prefix, { redisUrl: inject("redisUrl") });
});
afterAll(() => rest.close());

const CLIENTS = {
  fetch: (url = rest.server.url) => upstash({ url, token: rest.server.token, timeout: 60_000 }),
  "@upstash/redis": () => upstash(new UpstashRedis({ ...rest.server, retry: { retries: 0 } })),
};

test.each(
  (["fetch", "@upstash/redis"] as const).flatMap((client) =>
    (["dropRequest", "dropReply"] as const).flatMap((fault) =>
      [true, false].map((fence) => ({ client, fault, fence })),
    ),
  ),
)("a single attempt survives one $fault ($client, fence: $fence)", async ({ client, fault, fence }) => {
  const lock = rest.fresh();
  const { hit } = rest.server.faults.next(fault, { when: lock.about });
  const locks = createLocks(CLIENTS[client](), { ...PATIENT, fence });
  expect(await locks.request(lock.name, { ifAvailable: true }, (lease) => lease?.held)).toBe(true);
  await hit;
  await rest.expectNothingLeft(lock);
});

test("a single attempt survives as many dead connections as the pool has opened", async () => {
  const locks = createLocks(CLIENTS.fetch(), PATIENT);
  await Promise.all(Array.from({ length: 20 }, () => locks.query(rest.fresh().name)));
  const lock = rest.fresh();
  rest.server.faults.next("dropRequest", { when: lock.about, times: 20 });
  expect(await locks.request(lock.name, { ifAvailable: true }, (lease) => lease?.held)).toBe(true);
});

test.each(["fetch", "@upstash/redis"] as const)(
  "a single attempt survives a network error in unknown words: %s",
  async (client) => {
    const failingOnce = vi.fn(fetch).mockRejectedValueOnce(new Error("the tunnel went away"));
    const locks = createLocks(CLIENTS[client](), PATIENT);
    const tryOnce = () => locks.request(rest.fresh().name, { ifAvailable: true }, (lease) => lease?.held);
    expect(await withOwnFetch(failingOnce, tryOnce)).toBe(true);
  },
);

test("a request that timed out is not resent", async () => {
  const silent = vi.fn<Fetch>((_, { signal }) => once(signal, "abort").then(() => Promise.reject(signal.reason)));
  const transport = upstash({ url: rest.server.url, token: rest.server.token, fetch: silent, timeout: 1 });
  await expect(transport.eval("return 1", [], [])).rejects.toThrow("no response");
  expect(silent).toHaveBeenCalledOnce();
});

test("a refusal after a dropped response does not leak the lock", async () => {
  const lock = rest.fresh();
  rest.server.faults.next("dropReply", { when: lock.about });
  rest.server.faults.next("unauthorized", { when: lock.about });
  const locks = createLocks(CLIENTS.fetch(), PATIENT);
  await failsWith("BACKEND", locks.tryAcquire(lock.name));
  await locks.close();
  expect(await rest.holder(lock)).toBeNull();
});

test("during an outage, only the first command is resent", async () => {
  let requests = 0;
  const refusing = () => Promise.reject(new TypeError(`fetch failed ${++requests}`));
  const transport = upstash({ url: rest.server.url, token: rest.server.token, fetch: refusing });
  const send = () => expect(transport.eval("return 1", [], [])).rejects.toThrow("fetch failed");
  await send();
  requests = 0;
  await send();
  expect(requests).toBe(1);
});

test.each(["fetch", "@upstash/redis", "subscribe"] as const)(
  "no two requests are alike, so a cache cannot answer one: %s",
  async (client) => {
    const spy = vi.fn(fetch);
    await withOwnFetch(spy, async () => {
      if (client === "subscribe") {
        for (let round = 0; round < 2; round++) {
          await (await subscribe(rest.server).listen(`${prefix}same`, () => {}))();
        }
      } else {
        await createLocks(CLIENTS[client](), PATIENT).request(rest.fresh().name, async (lease) => {
          await lease.extend();
          await lease.extend();
        });
      }
    });

    const keys = spy.mock.calls.map(([url, init]) => JSON.stringify([url, init?.headers, init?.body]));
    expect(keys.length).toBeGreaterThan(1);
    expect(new Set(keys).size).toBe(keys.length);
  },
);

test("fromEnv reads Deno.env and takes the other options", () => {
  const variables = { UPSTASH_REDIS_REST_URL: "http://redis.internal", UPSTASH_REDIS_REST_TOKEN: "token" };
  const denoEnv = { get: (name: keyof typeof variables) => variables[name] };
  expect(() => upstash.fromEnv(denoEnv)).toThrow('"allowHttp"');
  expect(upstash.fromEnv(denoEnv, { allowHttp: true, subscribe }).wakeups).toBeDefined();
});

test.each(["UPSTASH_REDIS_REST_URL", "UPSTASH_REDIS_REST_TOKEN"])("a Secrets Store binding in %s is named", (name) => {
  const env = { UPSTASH_REDIS_REST_URL: rest.server.url, UPSTASH_REDIS_REST_TOKEN: "token" };
  expect(() => upstash.fromEnv({ ...env, [name]: { get: async () => "secret" } })).toThrow("await binding.get()");
});
