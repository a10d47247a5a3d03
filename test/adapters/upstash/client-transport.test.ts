// Upstash's size limit applies to a whole batch of `@upstash/redis`, and to its response.
import { Redis as CurrentRedis, Redis } from "@upstash/redis";
import { Redis as Redis34 } from "upstash34";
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
  "@upstash/redis 1.34": (credentials) => upstash(new Redis34({ ...credentials, retry })),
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

// In @upstash/redis 1.33.0 to 1.35.1, `client.exec` executes the automatic pipeline, with the application's commands.
test("locks do not disturb the commands that the application pipelines through @upstash/redis 1.34", async () => {
  const prefix = `${inject("redisPrefix")}older-upstash:`;
  const [counter, greeting] = [`${prefix}counter`, `${prefix}greeting`];
  const { server, redis, close } = await restFixture(prefix, { redisUrl: inject("redisUrl") });
  onTestFinished(() => redis.send("DEL", counter, greeting).then(close));
  const client = new Redis34({ url: server.url, token: server.token, enableAutoPipelining: true });
  await using locks = createLocks(upstash(client), { prefix });
  await client.set(greeting, "hello");

  const lease = await locks.acquire("a");
  const responses = await Promise.all([client.incr(counter), lease.release(), client.get(greeting)]);

  expect(responses).toEqual([1, true, "hello"]);
  expect(await client.get(counter)).toBe(1);
  expect((await locks.query("a")).held).toBe(false);
  expect(server.requests.filter(({ path }) => path !== "/pipeline")).toEqual([]);
});

// Before 1.41.1, such a value shifts the responses of the client's next batch.
test.each([
  { remedy: "a shared, current client", Client: CurrentRedis, isShared: true },
  { remedy: "a separate, older client", Client: Redis34, isShared: false },
])("with $remedy, a value that cannot be serialized does not mix up results", async ({ Client, isShared }) => {
  const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
  const { server, redis, close } = await restFixture(prefix, { redisUrl: inject("redisUrl") });
  onTestFinished(async () => {
    const keys = (await redis.send("KEYS", `*${prefix}*`)) as Buffer[];
    await redis.send("DEL", ...keys.map(String));
    await close();
  });
  const connect = () => new Client({ url: server.url, token: server.token, enableAutoPipelining: true });
  const application = connect();
  await using locks = createLocks(upstash(isShared ? application : connect()), { prefix });
  const users = ["ann", "bob", "cy"];
  const lookUpAll = () => Promise.all(users.map((user) => singleFlight(locks, user, { keep: "1m" }, () => user)));
  await lookUpAll();

  await expect(application.set(`${prefix}row`, { id: 1n })).rejects.toThrow(TypeError);

  expect(await lookUpAll()).toEqual(users);
});

describe("after a value that cannot be serialized has shifted the responses of @upstash/redis 1.34", () => {
  async function openSharedClient() {
    const prefix = `${inject("redisPrefix")}${crypto.randomUUID()}:`;
    const { server, redis, close } = await restFixture(prefix, { redisUrl: inject("redisUrl") });
    const client = new Redis34({ url: server.url, token: server.token, enableAutoPipelining: true });
    const locks = createLocks(upstash(client), { prefix });
    onTestFinished(async () => {
      await locks.close();
      const keys = (await redis.send("KEYS", `*${prefix}*`)) as Buffer[];
      await redis.send("DEL", ...keys.map(String));
      await close();
    });

    const shift = () => expect(client.set(`${prefix}row`, { id: 1n })).rejects.toThrow(TypeError);
    return { locks, shift };
  }

  test("no call gets the result of another", async () => {
    const { locks, shift } = await openSharedClient();
    const users = ["ann", "bob", "cy"];
    const lookUp = (user: string) => singleFlight(locks, user, { keep: "1m" }, () => user);
    await Promise.all(users.map(lookUp));

    await shift();
    const outcomes = await Promise.all(users.map((user) => outcome(lookUp(user))));

    // The client itself throws for the last command of that batch.
    expect(outcomes.slice(0, 2)).toEqual([{ value: "ann" }, { value: "bob" }]);
  });

  test.each([true, false])("a held lock is not granted with fence: %s", async (fence) => {
    const { locks, shift } = await openSharedClient();
    await locks.acquire("held", { ttl: "1m" });

    await shift();
    const [held] = await Promise.all(["held", "free"].map((name) => outcome(locks.tryAcquire(name, { fence }))));

    expect(held?.error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("1.41.1") });
  });
});
