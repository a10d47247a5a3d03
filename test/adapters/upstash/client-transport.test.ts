// Upstash's size limit applies to a whole batch of `@upstash/redis`, and to its response.
import { Redis } from "@upstash/redis";
import { describe, expect, inject, onTestFinished, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { outcome } from "../../support/outcome.ts";
import { restFixture } from "../../support/upstash/fixture.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const TOO_LARGE = "ERR max request size exceeded. Limit: 10485760 bytes";

async function openServer() {
  const { url, token, faults, close } = await startRestServer({ redisUrl: inject("redisUrl") });
  onTestFinished(close);
  return { credentials: { url, token }, faults };
}

type Connect = (credentials: { url: string; token: string }) => Transport;

const retry = { backoff: () => 0 };
const SDK_CLIENTS: Record<string, Connect> = {
  "@upstash/redis": (credentials) => upstash(new Redis({ ...credentials, retry })),
  "@upstash/redis without retries": (credentials) => upstash(new Redis({ ...credentials, retry: false })),
  "@upstash/redis without pipelining": (credentials) =>
    upstash(new Redis({ ...credentials, retry, enableAutoPipelining: false })),
};

describe.each(Object.entries(SDK_CLIENTS))("%s", (_, connect) => {
  test("a batch whose response is too large leaves no lock", async () => {
    const { credentials, faults } = await openServer();
    const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
    await using locks = createLocks(connect(credentials), { prefix, ttl: "10m" });
    faults.next("errorAfter", { text: TOO_LARGE });

    const { error } = await outcome(locks.tryAcquire("job"));

    expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("size limit") });
    await expect.poll(() => locks.query("job")).toMatchObject({ held: false });
  });
});

test("a large command of @upstash/redis is still refused for its own size", async () => {
  const { credentials, faults } = await openServer();
  faults.next("error", { text: TOO_LARGE });

  const sent = upstash(new Redis(credentials)).eval("return 1", [], ["x".repeat(100_000)]);

  await expect(sent).rejects.toThrow(TOO_LARGE);
});

test("locks do not disturb the commands that the application pipelines through the same client", async () => {
  const prefix = `${inject("redisPrefix")}shared-upstash:`;
  const [counter, greeting] = [`${prefix}counter`, `${prefix}greeting`];
  const { server, redis, close } = await restFixture(prefix, { redisUrl: inject("redisUrl") });
  onTestFinished(() => redis.send("DEL", counter, greeting).then(close));
  const client = new Redis({ url: server.url, token: server.token, enableAutoPipelining: true });
  await using locks = createLocks(upstash(client), { prefix });
  await client.set(greeting, "hello");

  const lease = await locks.acquire("a");
  const responses = await Promise.all([client.incr(counter), lease.release(), client.get(greeting)]);

  expect(responses).toEqual([1, true, "hello"]);
  expect(await client.get(counter)).toBe(1);
  expect((await locks.query("a")).held).toBe(false);
  expect(server.requests.filter(({ path }) => path !== "/pipeline")).toEqual([]);
});

test("on a shared client, a value that cannot be serialized does not mix up results", async () => {
  const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
  const { server, redis, close } = await restFixture(prefix, { redisUrl: inject("redisUrl") });
  onTestFinished(async () => {
    const keys = (await redis.send("KEYS", `*${prefix}*`)) as Buffer[];
    await redis.send("DEL", ...keys.map(String));
    await close();
  });
  const client = new Redis({ url: server.url, token: server.token, enableAutoPipelining: true });
  await using locks = createLocks(upstash(client), { prefix });
  const users = ["ann", "bob", "cy"];
  const lookUpAll = () => Promise.all(users.map((user) => singleFlight(locks, user, { keep: "1m" }, () => user)));
  await lookUpAll();

  await expect(client.set(`${prefix}row`, { id: 1n })).rejects.toThrow(TypeError);

  expect(await lookUpAll()).toEqual(users);
});

test.each([true, false])("another command's response does not grant a held lock with fence: %s", async (fence) => {
  const { credentials } = await openServer();
  const client = new Redis(credentials);
  const options = { prefix: `${inject("redisPrefix")}${crypto.randomUUID()}:`, ttl: "1m", fence } as const;
  await using locks = createLocks(upstash(client), options);
  let grant: Promise<unknown> | undefined;
  const repeatsGrant = {
    set: client.set,
    eval: (...args: Parameters<Redis["eval"]>) => (grant ??= client.eval(...args)),
  };
  await using misled = createLocks(upstash(repeatsGrant), { ...options, onEvent() {} });
  const lease = await locks.acquire("held");
  await misled.acquire("free").then((free) => locks.restore(free.handOver()).release());

  const { error } = await outcome(misled.tryAcquire("held"));

  await lease.release();
  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("does not belong") });
});
