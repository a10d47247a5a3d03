import { expect, test } from "vitest";
import { readDatabaseServer } from "../../cli/connect/database-address.ts";
import { guessedAddressWarning } from "../../cli/connect/guesses.ts";
import { readRedisServers } from "../../cli/connect/redis-address.ts";
import type { Server } from "../../cli/connect/servers.ts";
import { SECRET } from "./project.ts";
import { ownRedis, runInSharedProcess, startsProcesses } from "./support.ts";

startsProcesses();

type Env = Record<string, string>;

const VERCEL: Env = { KV_REST_API_URL: "https://kv", KV_REST_API_TOKEN: SECRET };
const ON_LOOPBACK: Env = { REDIS_URL: "redis://127.0.0.1:6379", UPSTASH_REDIS_REST_URL: "http://127.0.0.1:8079" };
const DEV_AS_KV: Env = { KV_REST_API_URL: "http://127.0.0.1:8079", KV_REST_API_TOKEN: "local" };

/** Connects to nothing, so it is safe for the default address. The variable `DB` is passed to `--database`. */
function warningFor(env: Env, ...redis: string[]): string | undefined {
  const flags = env.DB ? { redis, database: ["DB"] } : { redis };
  const server = readDatabaseServer(flags, env) ?? (readRedisServers(redis, env)[0] as Server);
  return guessedAddressWarning(server, { flags, env, file: new Map() });
}

test.for<[Env, RegExp]>([
  [{}, /redis:\/\/127.0.0.1:6379 .*REDIS_URL is empty or not set/],
  [{ REDIS_URL: "", REDIS_HOST: "host" }, /127.0.0.1:6379/],
  [{ ...VERCEL, REDIS_URL: `redis://:${SECRET}@cache` }, /redis:\/\/cache .*KV_REST_API_URL is also set/],
  [{ ...VERCEL, UPSTASH_REDIS_REST_URL: "https://other" }, /https:\/\/other .*KV_REST_API_URL is also set/],
  [{ REDIS_URL: "redis://cache", KV_REST_API_URL: SECRET }, /is also set/],
  [
    { ...ON_LOOPBACK, UPSTASH_REDIS_REST_TOKEN: "local" },
    /:6379 .*UPSTASH_REDIS_REST_URL is also set, to "holdfast dev"/,
  ],
  [{ REDIS_URL: "redis://127.0.0.1:6379", ...DEV_AS_KV }, /KV_REST_API_URL is also set, to "holdfast dev"/],
  [{ REDIS_URL: "redis:///2" }, /localhost/],
  [{ DB: `mongodb+srv://me:${SECRET}@host/?w=majority` }, /mongodb\+srv:\/\/host.*"test"/],
  [{ DB: "mongodb://a:1,b:2" }, /"test"/],
  [{ DB: "postgres://me@host" }, /named after the user/],
  [{ DB: `postgres://me:${SECRET}@/` }, /localhost.*named after the user/],
  [{ DB: "mysql:///app" }, /localhost/],
])("the warning for %j says where the locks are and why", ([env, expected]) => {
  expect(warningFor(env)).toMatch(expected);
  expect(warningFor(env)).not.toContain(SECRET);
});

test.for<Env>([
  { REDIS_URL: "redis://127.0.0.1:6379" },
  { REDIS_URL: "redis://a redis://b redis://c" },
  { REDIS_URL: "redis://host/2?db=2" },
  { REDIS_URL: "redis://host?db=0" },
  { REDIS_URL: "redis:6380" },
  { REDIS_URL: "unix:///redis.sock?db=2" },
  VERCEL,
  { ...VERCEL, REDIS_URL: "rediss://kv:6379" },
  { ...ON_LOOPBACK, UPSTASH_REDIS_REST_TOKEN: SECRET },
  { ...DEV_AS_KV, UPSTASH_REDIS_REST_URL: "http://127.0.0.1:8079", UPSTASH_REDIS_REST_TOKEN: "local" },
  { ...VERCEL, DB: "postgres://host/app" },
  { DB: "postgres:///app?host=/run/postgresql" },
  { DB: "postgres://", PGHOST: "host", PGDATABASE: "app" },
  { DB: "mysql://host/app" },
  { DB: "mysql:///app?socketPath=/mysql.sock" },
  { DB: "mongodb://host/test" },
  { DB: "mongodb://host/?dbName=app" },
])("%j names the whole address", (env) => {
  expect(warningFor(env)).toBeUndefined();
});

test.for(["REDIS_URL", "KV_REST_API_URL", "redis://host"])("--redis %s chooses between two variables", (value) => {
  expect(warningFor({ ...VERCEL, REDIS_URL: "redis://cache" }, value)).toBeUndefined();
});

test("the warning names the Redis database that gets the lock, even with --quiet", async () => {
  const { url } = await ownRedis();
  for (const [suffix, database] of [
    [`/\${DB}`, 0],
    ["/1st", 1],
    ["?db=2", 2],
    ["/3?db=2", 3],
  ] as const) {
    const { code, stdout, stderr } = await runInSharedProcess(["lock", "it", "1h", "--quiet"], {
      REDIS_URL: url + suffix,
    });
    expect([code, stderr]).toEqual([0, expect.stringContaining(`in database ${database}`)]);

    const unlocked = await runInSharedProcess(["unlock", "it", stdout.trim(), "--quiet"], {
      REDIS_URL: `${url}/${database}`,
    });
    expect(unlocked).toMatchObject({ code: 0, stderr: "" });
  }
});

test.for(["status", "doctor"])("%s --json prints one warning event, and succeeds", async (command) => {
  const { url } = await ownRedis();
  const { code, stderr } = await runInSharedProcess([command, "--json"], { REDIS_URL: `${url}?db=2` });
  expect([code, JSON.parse(stderr)]).toEqual([0, { event: "warning", message: expect.stringContaining(url) }]);
});
