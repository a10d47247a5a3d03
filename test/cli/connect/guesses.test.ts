import { expect, test } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import type { Server } from "../../../cli/connect/servers.ts";
import { SECRET } from "../project.ts";
import { holdfast, ownRedis, runInSharedProcess, startsProcesses } from "../support.ts";

startsProcesses();

type Env = Record<string, string>;

const VERCEL: Env = { KV_REST_API_URL: "https://kv", KV_REST_API_TOKEN: SECRET };
const ON_LOOPBACK: Env = { REDIS_URL: "redis://127.0.0.1:6379", UPSTASH_REDIS_REST_URL: "http://127.0.0.1:8079" };
const DEV_AS_KV: Env = { KV_REST_API_URL: "http://127.0.0.1:8079", KV_REST_API_TOKEN: "local" };

/** Connects to nothing. The variable `DB` is passed to `--database`. */
function readServer(env: Env, ...redis: string[]): Server {
  const flags = env.DB ? { redis, database: ["DB"] } : { redis };
  return readDatabaseServer(flags, env) ?? (readRedisServers(redis, env)[0] as Server);
}

test.for<[Env, RegExp]>([
  [{}, /no server is set. Set REDIS_URL/],
  [{ REDIS_URL: "", REDIS_HOST: "host", DATABASE_URL: "postgres://host/app" }, /no server is set.*--database/],
  [{ ...VERCEL, REDIS_URL: `redis://:${SECRET}@cache` }, /--redis REDIS_URL or --redis KV_REST_API_URL/],
  [{ ...VERCEL, UPSTASH_REDIS_REST_URL: "https://other" }, /different backends/],
  [{ ...VERCEL, REDIS_URL: "rediss://upstash", UPSTASH_REDIS_REST_URL: "https://upstash" }, /and KV_REST_API_URL/],
  [{ REDIS_URL: "redis://cache", KV_REST_API_URL: SECRET }, /different backends/],
  [{ ...ON_LOOPBACK, UPSTASH_REDIS_REST_TOKEN: "local" }, /different backends/],
  [{ REDIS_URL: "redis://127.0.0.1:6379", ...DEV_AS_KV }, /different backends/],
  [{ REDIS_URL: "redis://" }, /names no host/],
  [{ REDIS_URL: "redis:///2" }, /names no host/],
  [{ REDIS_URL: "redis://?path=" }, /names no host/],
  [{ REDIS_URL: "redis://a valkeys:// redis://c" }, /names no host/],
  [{ REDIS_URL: `redis://host/\${DB}` }, /must be a database number/],
  [{ REDIS_URL: "redis://host/1st" }, /must be a database number/],
  [{ REDIS_URL: "redis://host?db=2" }, /in the path instead/],
  [{ REDIS_URL: "redis://host/3?db=2" }, /in the path instead/],
  [{ DB: `mongodb+srv://me:${SECRET}@host/?w=majority` }, /names no database/],
  [{ DB: "mongodb://a:1,b:2" }, /names no database/],
  [{ DB: "mongodb://host", PGDATABASE: "app" }, /names no database/],
  [{ DB: `postgres://me:${SECRET}@host` }, /names no database/],
  [{ DB: "postgresql://host/?sslmode=require", PGDATABASE: "" }, /names no database/],
  // pg ignores this parameter.
  [{ DB: "postgres://host?dbname=app" }, /names no database/],
  [{ DB: `postgres://me:${SECRET}@/app` }, /names no host/],
  [{ DB: "postgres://me@:5432/app" }, /names no host/],
  [{ DB: "postgres://a,/app" }, /names no host/],
  [{ DB: "mysql:///app", PGHOST: "host" }, /names no host/],
])("%j is refused with what to set", ([env, expected]) => {
  expect(() => readServer(env)).toThrow(expected);
  expect(() => readServer(env)).not.toThrow(SECRET);
});

test.for<Env>([
  { REDIS_URL: "redis://127.0.0.1:6379" },
  { REDIS_URL: "redis://a redis://b redis://c" },
  { REDIS_URL: "redis://host/2?db=2" },
  { REDIS_URL: "redis://host?db=0" },
  { REDIS_URL: "redis:6380" },
  { REDIS_URL: "unix:///redis.sock?db=2" },
  { REDIS_URL: "redis://host", DATABASE_URL: "postgres://other/app" },
  VERCEL,
  { ...VERCEL, REDIS_URL: "rediss://kv:6379" },
  { ...ON_LOOPBACK, UPSTASH_REDIS_REST_TOKEN: SECRET },
  { ...DEV_AS_KV, UPSTASH_REDIS_REST_URL: "http://127.0.0.1:8079", UPSTASH_REDIS_REST_TOKEN: "local" },
  { ...VERCEL, DB: "postgres://host/app" },
  { DB: "postgres://me@host", PGDATABASE: "app" },
  { DB: "postgres://[::1]:5432,b/app" },
  { DB: "postgres:///app?host=/run/postgresql" },
  { DB: "postgres://", PGHOST: "host", PGDATABASE: "app" },
  { DB: "mysql://host/app" },
  { DB: "mysql:///app?socketPath=/mysql.sock" },
  { DB: "mongodb://host/test" },
  { DB: "mongodb://host/?dbName=app" },
])("%j names the whole address", (env) => {
  expect(readServer(env)).toBeDefined();
});

test.for(["REDIS_URL", "KV_REST_API_URL"])("--redis %s chooses between two variables", (name) => {
  expect(readServer({ ...VERCEL, REDIS_URL: "redis://cache" }, name).from).toBe(name);
});

test("run does not start its command at a guessed address, and says why even with --quiet", async () => {
  const { url, client } = await ownRedis();

  const finished = await holdfast(["run", "it", "--quiet", "--", "echo", "working"], { REDIS_URL: `${url}/first` });

  expect(finished).toMatchObject({ code: 2, stdout: "", stderr: expect.stringContaining("database number") });
  expect(await client.send("DBSIZE")).toBe(0);
});

test.for(["status", "doctor"])("%s --json without a server prints one error event", async (command) => {
  const { code, stderr } = await runInSharedProcess([command, "--json"]);

  expect(code).toBe(2);
  expect(JSON.parse(stderr)).toEqual({ event: "error", code: 2, message: expect.stringContaining("REDIS_URL") });
});
