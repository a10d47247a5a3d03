/** Connects an old call or its port to a real Redis, through a proxy that can fail. */
import { randomUUID } from "node:crypto";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, beforeAll } from "vitest";
import { nodeRedis } from "../../../../adapters/node-redis.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks, isLockError, type Transport } from "../../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../../support/network/tcp-proxy.ts";
import { type RedisServer, startRedis } from "../../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../../support/upstash/server.ts";
import type { Work } from "./libraries.ts";
import { prefixOf, runSetup } from "./page.ts";
import type { Call } from "./table.ts";

/** "refused" means that the work did not run, and "ran, then failed" that the call rejected afterward. */
export type Outcome = "ran" | "refused" | "ran, then failed";

export interface Caller {
  /** The lock's key in Redis. */
  key: string;
  proxy: TcpProxy;
  /** A connection that bypasses the proxy. */
  observer: Redis;
  /** Called once for each response to a request for the lock. A situation may replace it. */
  onResponse(): void;
  run(work?: Work): Promise<Outcome>;
  /** Resolves when Redis has responded to all requests so far. */
  flush(): Promise<unknown>;
}

export type Situation<Result> = (caller: Caller) => Promise<Result>;

export interface Comparison {
  /** Puts the old call and its port into the same situation, each with its own lock. */
  compare<Result>(call: Call, situation: Situation<Result>): Promise<{ old: Result; port: Result }>;
  runPort<Result>(call: Call, situation: Situation<Result>): Promise<Result>;
}

type Side = "old" | "port";

interface Servers {
  redis: RedisServer;
  rest: RestServer;
  observer: Redis;
}

interface Connection {
  client: object;
  transport: Transport;
  flush(): Promise<unknown>;
  close(): void;
}

const ignore = (): void => {};

/** The clients' default backoff could add seconds to an outage. ioredis fails its commands after 20 such delays. */
const reconnectSoon = (): number => 500;

async function connectIoredis({ url }: TcpProxy, side: Side): Promise<Connection> {
  const redis = new Redis(url, { retryStrategy: reconnectSoon }).on("error", ignore);
  const { lockClient, transport } = await runSetup(redis);
  await Promise.all([redis.ping(), lockClient.ping()]);

  function close(): void {
    redis.disconnect();
    lockClient.disconnect();
  }
  return { client: redis, transport, flush: () => (side === "old" ? redis : lockClient).ping(), close };
}

async function connectNodeRedis({ url }: TcpProxy, servers: Servers): Promise<Connection> {
  const client = await createClient({ url, socket: { reconnectStrategy: reconnectSoon } })
    .on("error", ignore)
    .connect();
  // simple-redis-mutex logs every error of its subscriber, so that one bypasses the proxy.
  Object.assign(client, { duplicate: () => createClient({ url: servers.redis.url }) });

  const transport = nodeRedis(client, { wakeups: false });
  return { client, transport, flush: () => client.ping(), close: () => client.destroy() };
}

function connectRest({ port }: TcpProxy, { rest: { token } }: Servers): Connection {
  const client = new UpstashRedis({
    url: `http://127.0.0.1:${port}`,
    token,
    retry: { retries: 20, backoff: reconnectSoon },
  });

  return { client, transport: upstash(client), flush: () => client.ping(), close: ignore };
}

async function connect(call: Call, side: Side, proxy: TcpProxy, servers: Servers): Promise<Connection> {
  if (call.client === "REST") return connectRest(proxy, servers);
  if (call.client === "node-redis") return connectNodeRedis(proxy, servers);
  return connectIoredis(proxy, side);
}

async function outcomeOf(start: (work: Work) => Promise<unknown>, work: Work, side: Side): Promise<Outcome> {
  let hasRun = false;
  try {
    await start(async () => {
      await work();
      hasRun = true;
    });
  } catch (error) {
    const isBrokenPort = side === "port" && (!isLockError(error) || isLockError(error, "OPTIONS"));
    if (isBrokenPort) throw error;
    if (hasRun) return "ran, then failed";
  }
  return hasRun ? "ran" : "refused";
}

async function runIn<Result>(situation: Situation<Result>, call: Call, side: Side, servers: Servers): Promise<Result> {
  const name = randomUUID();
  const prefix = prefixOf(call.library);

  let hasRequested = false;
  const targetPort = call.client === "REST" ? Number(new URL(servers.rest.url).port) : servers.redis.port;
  const proxy = await startTcpProxy(targetPort, "127.0.0.1", (bytes, direction) => {
    if (direction === "requests") hasRequested ||= bytes.includes(name);
    if (direction === "requests" || !hasRequested) return;

    hasRequested = false;
    if (!bytes.includes("NOSCRIPT")) caller.onResponse();
  });

  const { client, transport, flush, close } = await connect(call, side, proxy, servers);
  const locks = createLocks(transport, { prefix });
  const start = (work: Work) => (side === "old" ? call.old(client as never, name, work) : call.port(locks, name, work));
  const run = (work: Work = async () => {}) => outcomeOf(start, work, side);
  const caller: Caller = { key: prefix + name, proxy, observer: servers.observer, onResponse: ignore, run, flush };

  try {
    return await situation(caller);
  } finally {
    await locks.close();
    close();
    await proxy.close();
  }
}

/** Starts the servers for the tests of one file. With `inSequence`, the port only starts after the old call. */
export function comparisonFixture({ inSequence = false }: { inSequence?: boolean } = {}): Comparison {
  let servers: Servers;
  beforeAll(async () => {
    const redis = await startRedis();
    servers = { redis, rest: await startRestServer({ redisUrl: redis.url }), observer: new Redis(redis.url) };
  });
  afterAll(async () => {
    servers.observer.disconnect();
    await servers.rest.close();
    await servers.redis.stop();
  });

  return {
    async compare(call, situation) {
      const oldRun = runIn(situation, call, "old", servers);
      if (inSequence) await oldRun;

      const [old, port] = await Promise.all([oldRun, runIn(situation, call, "port", servers)]);
      return { old, port };
    },
    runPort: (call, situation) => runIn(situation, call, "port", servers),
  };
}
