import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { startMongo } from "../../test/support/servers/mongodb.ts";
import { startMysql } from "../../test/support/servers/mysql.ts";
import { startPostgres } from "../../test/support/servers/postgres.ts";
import { startRedis } from "../../test/support/servers/redis.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import { median } from "../support/statistics.ts";
import { number } from "../support/table.ts";

/** The servers, at a given network latency from their callers. */
export interface Environment {
  latency: string;
  postgresUrl: string;
  /** These two are missing if the server is not available on this machine. */
  mysqlUrl?: string | undefined;
  mongoUrl?: string | undefined;
  redisPort: number;
  /** Only set when the servers are local. */
  sqliteFile?: string;
  /** Why servers are missing. */
  missingServers: string[];
}

/** Registers a cleanup function. */
export type Defer = (close: () => unknown) => void;

/** `close` calls the deferred functions in reverse order. */
export function cleanup(): { defer: Defer; close(): Promise<void> } {
  const deferred: (() => unknown)[] = [];
  async function close(): Promise<void> {
    try {
      await deferred.pop()?.();
    } finally {
      if (deferred.length) await close();
    }
  }
  return { defer: (each) => deferred.push(each), close };
}

type Addresses = Pick<Environment, "postgresUrl" | "mysqlUrl" | "mongoUrl" | "redisPort">;

export function portsOf({ redisPort, postgresUrl, mysqlUrl, mongoUrl }: Addresses): number[] {
  return [redisPort, ...[postgresUrl, mysqlUrl, mongoUrl].flatMap((url) => (url ? Number(new URL(url).port) : []))];
}

/** The addresses of proxies, whose ports are in the order of `portsOf`. */
export function withPorts(
  { postgresUrl, mysqlUrl, mongoUrl }: Addresses,
  [redisPort = 0, ...ports]: readonly number[],
): Addresses {
  const moved = (url: string) => Object.assign(new URL(url), { port: ports.shift() }).href;
  return {
    redisPort,
    postgresUrl: moved(postgresUrl),
    mysqlUrl: mysqlUrl && moved(mysqlUrl),
    mongoUrl: mongoUrl && moved(mongoUrl),
  };
}

export async function startEnvironments(defer: Defer): Promise<Environment[]> {
  const missingServers: string[] = [];
  const leaveOut = (name: string) => (error: Error) =>
    void missingServers.push(`${name} is left out: ${error.message}`);
  const postgres = await startPostgres("fsync=on");
  defer(() => postgres.stop());
  const mysql = await startMysql("MySQL").catch(leaveOut("MySQL"));
  defer(() => mysql?.stop());
  const mongo = await startMongo().catch(leaveOut("MongoDB"));
  defer(() => mongo?.stop());
  const redis = await startRedis();
  defer(() => redis.stop());
  const local = {
    redisPort: redis.port,
    postgresUrl: `postgres://postgres@127.0.0.1:${postgres.port}/postgres`,
    mysqlUrl: mysql?.url,
    mongoUrl: mongo?.url,
  };
  const proxies = await startLatencyProxies(portsOf(local).map((port) => ({ port, roundTrip: 2 })));
  defer(() => proxies.close());
  const folder = mkdtempSync(join(tmpdir(), "holdfast-bench-"));
  defer(() => rmSync(folder, { recursive: true, force: true }));
  return [
    { latency: "same machine", missingServers, ...local, sqliteFile: join(folder, "locks.db") },
    { latency: "1 ms each way", missingServers, ...withPorts(local, proxies.ports) },
  ];
}

/** Measures network and disk latency, which all the results depend on. */
export async function describeEnvironment({ postgresUrl }: Environment): Promise<string> {
  const client = new Client(postgresUrl);
  await client.connect();
  const setting = async (name: string) => (await client.query(`SHOW ${name}`)).rows[0][name];
  async function time(statement: string): Promise<string> {
    const times: number[] = [];
    while (times.length < 50) {
      const startedAt = performance.now();
      await client.query(statement);
      times.push(performance.now() - startedAt);
    }
    return `${number(median(times))} ms`;
  }
  try {
    await client.query("CREATE TABLE IF NOT EXISTS probe ()");
    const server = `PostgreSQL ${await setting("server_version")}, fsync ${await setting("fsync")}`;
    return `${server}: SELECT 1 takes ${await time("SELECT 1")}, an INSERT ${await time("INSERT INTO probe DEFAULT VALUES")}.`;
  } finally {
    await client.end();
  }
}
