import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startMongo } from "../../test/support/servers/mongodb.ts";
import { startMysql } from "../../test/support/servers/mysql.ts";
import { startPostgres } from "../../test/support/servers/postgres.ts";
import { startRedis } from "../../test/support/servers/redis.ts";
import { startRestServer } from "../../test/support/upstash/server.ts";
import { REQUEST } from "../contenders/holdfast.ts";
import { cleanup, type Defer } from "../database/environment.ts";
import { responseOf, startChildren } from "../support/children.ts";
import { defined, failuresOf, interleave, series } from "../support/interleave.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import { median, ratios } from "../support/statistics.ts";
import { type RunContext, type Section, type Suite, scaledRounds } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { type Backend, peersOf } from "./contenders.ts";
import { type Load, sendLoad } from "./load.ts";

const RATE = "locks per second";

/** Each of these flushes its commits to disk. */
const SERVERS = {
  async PostgreSQL() {
    const server = await startPostgres("fsync=on");
    return { stop: () => server.stop(), url: `postgres://postgres@127.0.0.1:${server.port}/postgres` };
  },
  MySQL: () => startMysql("MySQL"),
  MongoDB: () => startMongo(),
};

async function startDatabase(defer: Defer, kind: keyof typeof SERVERS, roundTrip: number): Promise<Backend> {
  const server = await SERVERS[kind]();
  defer(() => server.stop());
  if (roundTrip === 0) return { kind, url: server.url };

  const url = new URL(server.url);
  const proxies = await startLatencyProxies([{ port: Number(url.port), roundTrip }]);
  defer(() => proxies.close());
  url.port = `${proxies.ports[0]}`;
  return { kind, url: url.href };
}

async function startSqlite(defer: Defer): Promise<Backend> {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-bench-"));
  defer(() => rmSync(folder, { recursive: true, force: true }));
  return { kind: "SQLite", url: folder };
}

async function startRest(defer: Defer): Promise<Backend> {
  const redis = await startRedis();
  defer(() => redis.stop());
  const server = await startRestServer({ redisUrl: redis.url });
  defer(() => server.close());
  return { kind: "REST", address: { port: redis.port, url: server.url, token: server.token } };
}

const SECTIONS: Record<string, (defer: Defer) => Promise<Backend>> = {
  "A busy server on PostgreSQL, 1 ms each way": (defer) => startDatabase(defer, "PostgreSQL", 2),
  "A busy server on PostgreSQL, same machine": (defer) => startDatabase(defer, "PostgreSQL", 0),
  "A busy server on MySQL, 1 ms each way": (defer) => startDatabase(defer, "MySQL", 2),
  "A busy server on MySQL, same machine": (defer) => startDatabase(defer, "MySQL", 0),
  "A busy server on MongoDB, 1 ms each way": (defer) => startDatabase(defer, "MongoDB", 2),
  "A busy server on MongoDB, same machine": (defer) => startDatabase(defer, "MongoDB", 0),
  "A busy server on SQLite": startSqlite,
  "A busy server over REST": startRest,
};

async function measure(context: RunContext, title: string, backend: Backend, defer: Defer): Promise<Section> {
  const peers = context.peers ? peersOf(backend) : [];
  const names = [REQUEST, ...peers];
  const load: Load = { clients: 64, requestsPerClient: context.quick ? 1 : 16 };
  const rounds = scaledRounds(context, 7);

  const program = join(import.meta.dirname, "server-process.ts");
  const { children, stop } = startChildren(
    program,
    names.map((name) => [name, JSON.stringify(backend)]),
  );
  defer(stop);
  const ports = (await Promise.all(children.map(responseOf))) as number[];

  const results = await interleave(
    names.map((name, index) => ({ name, runRound: async () => ({ [RATE]: await sendLoad(ports[index]!, load) }) })),
    { rounds, warmUp: context.quick ? 0 : 4, progress: (done, total) => context.progress(title, done / total) },
  );

  const ratesOf = (name: string) => series(results.get(name), RATE);
  const cellsOf = (name: string) => [
    median(defined(ratesOf(name))),
    ...peers.map((peer) => median(ratios(ratesOf(name), ratesOf(peer)))),
  ];
  return {
    title,
    notes: [
      `An HTTP server acquires one free lock per request, with ${load.clients} requests in flight.`,
      `Medians of ${rounds} rounds of ${load.clients * load.requestsPerClient} requests.`,
    ],
    failures: failuresOf(results),
    head: ["contender", RATE, ...peers.map((peer) => `× ${peer}`)],
    rows: names.map((name) => [name, ...cellsOf(name).map(number)]),
  };
}

export const busySuite: Suite = {
  name: "busy",
  summary: "an HTTP server with one lock per request, on each database and over REST",
  packages: ["pg", "mysql2", "@verrou/core", "knex", "@upstash/lock", "@upstash/redis"],
  async *run(context) {
    for (const [title, startBackend] of Object.entries(SECTIONS)) {
      if (!title.includes(context.only)) continue;

      const { defer, close } = cleanup();
      try {
        yield await measure(context, title, await startBackend(defer), defer);
      } finally {
        await close();
      }
    }
  },
};
