// The Upstash adapter reports each copy of a command that may have reached the server.
import { Redis } from "@upstash/redis";
import { Redis as Redis34 } from "upstash34";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { outcome } from "../../support/outcome.ts";
import { countCopies, sendCounted } from "../../support/redis/copies.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, type RestServerOptions, startRestServer } from "../../support/upstash/server.ts";

const ONCE = { copies: 1, executions: 1 };
const TOO_LARGE = "ERR max request size exceeded. Limit: 10485760 bytes";

let redis: RedisServer;
beforeAll(async () => {
  redis = await startRedis();
});
afterAll(() => redis.stop());

async function openServer(options?: Partial<RestServerOptions>) {
  const { url, token, faults, close }: RestServer = await startRestServer({ redisUrl: redis.url, ...options });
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

describe.each(Object.entries<Connect>({ fetch: upstash, ...SDK_CLIENTS }))("%s", (_, connect) => {
  test("a command and a compare-and-delete have one copy each", async () => {
    const transport = connect((await openServer()).credentials);

    expect(await sendCounted(transport)).toEqual(ONCE);
    expect(await countCopies((onCopy) => transport.deleteIf?.("key", "token", 20_000, onCopy))).toBe(1);
  });

  test("the resend after a lost response is counted", async () => {
    const { credentials, faults } = await openServer();
    faults.next("dropReply");

    const { copies, executions } = await sendCounted(connect(credentials));

    expect(executions).toBe(2);
    expect(copies).toBeGreaterThanOrEqual(2);
  });
});

describe.each(Object.entries(SDK_CLIENTS))("%s", (_, connect) => {
  test("no error passes for the refusal of the only copy", async () => {
    const { credentials, faults } = await openServer();
    faults.next("errorAfter", { text: "WRONGTYPE Operation against a key holding the wrong kind of value" });

    expect((await sendCounted(connect(credentials))).copies).toBe(2);
  });

  test("a batch whose response is too large leaves no lock", async () => {
    const { credentials, faults } = await openServer();
    const prefix = `${crypto.randomUUID()}:`;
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

test("adapters that share an @upstash/redis client wrap its backoff once, and keep its delays", async () => {
  const client = new Redis({ ...(await openServer()).credentials, retry: { backoff: (retries) => retries * 7 } });
  const readBackoff = () => Object(client).client.retry.backoff;
  await sendCounted(upstash(client));
  const backoff = readBackoff();

  await sendCounted(upstash(client));

  expect(readBackoff()).toBe(backoff);
  expect(backoff(3)).toBe(21);
});

test("a script whose key-locking flag is refused has one copy", async () => {
  const { credentials } = await openServer({ keyLocking: "refuse" });

  expect(await sendCounted(upstash(credentials))).toEqual(ONCE);
});

test("a server that lacks DELEX has definitely not executed it", async () => {
  const { credentials } = await openServer({ delex: false });

  await expect(upstash(credentials).deleteIf?.("key", "token")).rejects.toMatchObject({ definitive: true });
});

test("a custom fetch and a wrapper of a client report no copy", async () => {
  const { credentials } = await openServer();
  const client = new Redis(credentials);

  for (const transport of [upstash({ ...credentials, fetch }), upstash({ set: client.set, eval: client.eval })]) {
    expect(await sendCounted(transport)).toEqual({ copies: 0, executions: 1 });
  }
});

const forwardEval =
  (client: Redis): Redis["eval"] =>
  (...args) =>
    client.eval(...args);

test.for<[string, (client: Redis) => object | undefined]>([
  ["a replaced eval", (client) => Object.assign(client, { eval: forwardEval({ ...client } as Redis) })],
  ["a copy with another eval", (client) => ({ ...client, eval: (...args: [string, [], []]) => client.eval(...args) })],
  ["a middleware", (client) => void client.use((request, next) => next(request))],
])("@upstash/redis with %s reports no copy", async ([, wrap]) => {
  const client = new Redis({ ...(await openServer()).credentials, enableAutoPipelining: false });

  expect(await sendCounted(upstash((wrap(client) ?? client) as Redis))).toEqual({ copies: 0, executions: 1 });
});

test.for([
  { runtime: "a browser", name: "document", value: {}, own: 0 },
  { runtime: "Bun 1.3", name: "Bun", value: { version: "1.3.14" }, own: 0 },
  { runtime: "Deno", name: "Deno", value: {}, own: 1 },
])("in $runtime, which resends requests, the client reports no copy", async ({ name, value, own }) => {
  const { credentials } = await openServer();
  const transports = [upstash(credentials), upstash(new Redis(credentials))];

  // Both decide within a microtask, so no other test sees the global.
  vi.stubGlobal(name, value);
  const sent = Promise.all(transports.map((transport) => sendCounted(transport)));
  await undefined;
  vi.unstubAllGlobals();

  expect((await sent).map(({ copies }) => copies)).toEqual([own, 0]);
});
