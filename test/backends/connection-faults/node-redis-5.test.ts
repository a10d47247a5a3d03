/** node-redis 5 writes its queue to a socket that has just been reset, unless the adapter cancels those commands. */
import { createRequire } from "node:module";
import { setImmediate as nextImmediate, setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { outcome } from "../../support/outcome.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";
import { acceptClientInfo } from "./client-info.ts";
import { NODE_REDIS_SENTINEL_OPTIONS } from "./clients/redis.ts";
import { closeNodeRedis } from "./clients/redis-versions.ts";
import { runTrial, WORST_TRIALS } from "./drop-moments.ts";
import { ignore, SECRET } from "./entries.ts";
import { times, uniquePrefix } from "./fixture.ts";

type Redis = typeof import("redis");

const require = createRequire(import.meta.url);
const RELEASES: Record<string, Redis> = {
  "5.0": require("redis50"),
  "5.6": require("redis56"),
  "5.12": require("redis5"),
};
const PATIENT = { ttl: "10m", commandTimeout: "10s" } as const;

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis({ args: ["--requirepass", SECRET] });
});
afterAll(() => server.stop());

interface Connectable {
  on(event: "error", listener: () => void): unknown;
  connect(): Promise<unknown>;
  destroy(): unknown;
}

interface Fixture extends AsyncDisposable {
  proxy: TcpProxy;
  /** Holds the lock "held", and does not go through the proxy. */
  holder: Locks;
  /** The options for a client that goes through the proxy. */
  options: { password: string; socket: { host: string; port: number } };
  connect<Given extends Connectable>(client: Given): Promise<Given>;
  openLocks(client: Parameters<typeof nodeRedis>[0]): Locks;
  /** Starts a Sentinel that monitors the proxy. */
  startSentinel(): Promise<{ host: string; port: number }>;
}

async function openFixture(): Promise<Fixture> {
  const stack = new AsyncDisposableStack();
  const prefix = uniquePrefix();
  const proxy = stack.adopt(await startTcpProxy(server.port, server.host), ({ close }) => close());
  acceptClientInfo(proxy);

  const openLocks: Fixture["openLocks"] = (client) => stack.use(createLocks(nodeRedis(client), { ...PATIENT, prefix }));
  const connect: Fixture["connect"] = async (client) => {
    client.on("error", ignore);
    await client.connect();
    stack.defer(async () => void (await outcome(Promise.resolve(client).then(closeNodeRedis))));
    return client;
  };

  const { createClient }: Redis = require("redis");
  const holder = openLocks(await connect(createClient({ url: server.url, password: SECRET })));
  await holder.acquire("held");

  const options = { password: SECRET, socket: { host: "127.0.0.1", port: proxy.port } };
  return {
    proxy,
    holder,
    options,
    connect,
    openLocks,
    async startSentinel() {
      const { host, port, stop } = await startSentinel(options.socket, { settings: [`auth-pass it ${SECRET}`] });
      stack.defer(stop);
      return { host, port };
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

/** Resets the connection after `call` has queued its commands, and before the client writes them. */
async function resetBeforeWrite<T>({ proxy }: Fixture, call: () => Promise<T>): Promise<T> {
  await nextImmediate();
  proxy.reset();
  return call();
}

async function runWorstTrials({ proxy, holder }: Fixture, locks: Locks): Promise<void> {
  for (const trial of WORST_TRIALS) await runTrial({ locks, proxy, holder }, trial);
}

describe.each(Object.entries(RELEASES))("node-redis %s", (_, { createClient }) => {
  test("a client is not granted a held lock after a reset", async () => {
    await using fixture = await openFixture();
    const client = await fixture.connect(createClient(fixture.options));

    await runWorstTrials(fixture, fixture.openLocks(client));
  });

  test("single attempts that a reset has canceled are resent", async () => {
    await using fixture = await openFixture();
    const locks = fixture.openLocks(await fixture.connect(createClient(fixture.options)));

    const leases = await resetBeforeWrite(fixture, () => times(20, (index) => locks.tryAcquire(`job:${index}`)));

    expect(leases.map((lease) => lease?.held)).toEqual(Array(20).fill(true));
  });

  test("a release that is sent while the client reconnects is delivered by its close()", async () => {
    await using fixture = await openFixture();
    const client = await fixture.connect(createClient(fixture.options));
    const lease = await fixture.openLocks(client).acquire("job");
    const reconnecting = new Promise((resolve) => client.once("reconnecting", resolve));
    fixture.proxy.reset();
    await reconnecting;

    const [isReleased] = await Promise.all([lease.release(), client.close()]);

    expect(isReleased).toBe(true);
  });

  test("a release that the application's error listener sends gets its own response", async () => {
    await using fixture = await openFixture();
    const client = await fixture.connect(createClient(fixture.options));
    const locks = fixture.openLocks(client);
    const lease = await locks.acquire("job");
    client.once("error", () => void lease.release());

    const intruder = await resetBeforeWrite(fixture, () => locks.tryAcquire("held"));

    expect(intruder).toBeNull();
    expect(await lease.release()).toBe(true);
    expect(await locks.query("job")).toMatchObject({ held: false });
  });

  test("the timeout of a canceled command does not disturb the client", async () => {
    await using fixture = await openFixture();
    const timeout = 200;
    const client = await fixture.connect(createClient({ ...fixture.options, commandOptions: { timeout } }));
    const locks = fixture.openLocks(client);
    const onCrash = vi.fn();
    process.on("uncaughtExceptionMonitor", onCrash);
    onTestFinished(() => void process.off("uncaughtExceptionMonitor", onCrash));

    await resetBeforeWrite(fixture, () => times(3, () => outcome(locks.tryAcquire("held"))));
    await sleep(2 * timeout);

    expect(onCrash).not.toHaveBeenCalled();
    expect(await locks.request("job", { wait: "30s" }, () => "done")).toBe("done");
  });

  test("a transport for each request adds only one listener to the client", async () => {
    await using fixture = await openFixture();
    const client = await fixture.connect(createClient(fixture.options));

    await times(20, () => fixture.openLocks(client.withTypeMapping({})).query("job"));

    expect(client.listenerCount("reconnecting")).toBe(1);
  });

  test("a sealed client also gets only one listener", async () => {
    await using fixture = await openFixture();
    // Unlike the original, a duplicate is its own `_self`.
    const client = Object.seal(await fixture.connect(createClient(fixture.options).duplicate()));

    await times(20, () => fixture.openLocks(client).query("job"));

    expect(client.listenerCount("reconnecting")).toBe(1);
  });

  test("a hot reload of holdfast adds no listener to the client", async () => {
    await using fixture = await openFixture();
    const client = await fixture.connect(createClient(fixture.options));
    nodeRedis(client);

    vi.resetModules();
    const reloaded = await import("../../../adapters/node-redis.ts");
    reloaded.nodeRedis(client);

    expect(client.listenerCount("reconnecting")).toBe(1);
  });
});

test("node-redis 5.12.5 is not granted a held lock after a reset that follows a large write", async () => {
  const { createClient }: Redis = require("redis5-last");
  await using fixture = await openFixture();
  const client = await fixture.connect(createClient(fixture.options));
  const locks = fixture.openLocks(client);
  const attempt = new Promise((resolve) => client.once("reconnecting", () => resolve(locks.tryAcquire("held"))));

  // Once its socket has drained, this version schedules another write, even if its queue is empty.
  await nextImmediate();
  const largeReply = nodeRedis(client).eval("return #ARGV[1]", [], ["x".repeat(100_000)]);
  await nextImmediate();
  fixture.proxy.reset();

  expect(await Promise.all([attempt, largeReply])).toEqual([null, 100_000]);
});

test("a client of node-redis 5 behind a lazy Proxy is not granted a held lock after a reset", async () => {
  const { createClient }: Redis = require("redis5");
  await using fixture = await openFixture();
  const client = await fixture.connect(createClient(fixture.options));
  const locks = fixture.openLocks(new Proxy({} as typeof client, { get: (_, key) => Reflect.get(client, key) }));

  const lease = await resetBeforeWrite(fixture, () => locks.tryAcquire("held"));

  expect(lease).toBeNull();
});

test("a pool of node-redis 5 is not granted a held lock after a reset", async () => {
  const { createClientPool }: Redis = require("redis5");
  await using fixture = await openFixture();
  const pool = await fixture.connect(createClientPool(fixture.options, { minimum: 2, maximum: 2 }));

  await runWorstTrials(fixture, fixture.openLocks(pool));
});

test("a Sentinel client of node-redis 5 is not granted a held lock after a reset", async () => {
  const { createSentinel }: Redis = require("redis5");
  await using fixture = await openFixture();
  const sentinel = createSentinel({
    ...NODE_REDIS_SENTINEL_OPTIONS,
    name: "it",
    sentinelRootNodes: [await fixture.startSentinel()],
    nodeClientOptions: { password: SECRET },
  });
  const locks = fixture.openLocks(await fixture.connect(sentinel));

  // Without a fencing token, the "OK" for the next login would look like a grant.
  const lease = await resetBeforeWrite(fixture, () => locks.tryAcquire("held", { fence: false }));

  expect(lease).toBeNull();
});

test.each(["redis4", "redis"])("the adapter adds no listener to a client of %s", async (name) => {
  const { createClient }: Redis = require(name);
  await using fixture = await openFixture();
  const client = await fixture.connect(createClient(fixture.options));

  await fixture.openLocks(client).query("job");

  expect(client.listenerCount("reconnecting")).toBe(0);
});
