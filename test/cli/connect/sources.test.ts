import { writeFileSync } from "node:fs";
import { expect, inject, test } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import type { Server } from "../../../cli/connect/servers.ts";
import { loadEnvFiles, parseEnv } from "../../../cli/env-file.ts";
import { BUN, DENO, NODE } from "../../support/processes/executables.ts";
import { startRestServer } from "../../support/upstash/server.ts";
import { SECRET } from "../project.ts";
import {
  COMMAND,
  closedLater,
  fresh,
  freshFile,
  holdfast,
  launch,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  startsProcesses,
} from "../support.ts";

startsProcesses();

function envFile(content: string | Buffer): string[] {
  const file = freshFile();
  writeFileSync(file, content);
  return ["--env-file", file];
}

const lock = (args: string[], env: Record<string, string> = {}) =>
  runInSharedProcess(["lock", fresh(), "--prefix", PREFIX, "--quiet", ...args], env);

test.each([
  ["\uFEFFA=1\r\nB=2\r\n", { A: "1", B: "2" }],
  ["# A=1\n\nnonsense\n  export B = two words # comment", { B: "two words" }],
  ['A: 1\nB="2\\r\\n"', { A: "1", B: "2\r\n" }],
  ["A=\nB=x=y$A", { A: "", B: "x=y$A" }],
  [`A="1 # 2" # "3"\nB='\\n'\nC="\\n"\nD=\`'"\``, { A: "1 # 2", B: "\\n", C: "\n", D: `'"` }],
  ['KEY="first\nA=inside"\nB=1\nB=2', { KEY: "first\nA=inside", B: "2" }],
  ['A="unclosed\nB="2"', { A: '"unclosed', B: "2" }],
  ['A="{\\n"plan": "pro"}" # comment\nB="2"', { A: '{\n"plan": "pro"}', B: "2" }],
  [`A='it's\\n'\nB=say "hi"\nC="1" or '2'\nD="`, { A: "it's\\n", B: 'say "hi"', C: `"1" or '2'`, D: '"' }],
])("parses the env file %j", (text, variables) => {
  expect(Object.fromEntries(parseEnv(text))).toEqual(variables);
});

test.concurrent.for([
  ["Node.js", NODE],
  ["Bun", BUN, "--no-env-file"],
  ["Deno", DENO, "run", "-A"],
])("%s: --env-file selects the server, and COMMAND inherits its variables", async ([, ...runtime]) => {
  const { url, client } = await ownRedis();
  const files = [...envFile(`REDIS_URL="${url}"\nA=first\nB=file`), ...envFile("A=second")];
  const command = ["sh", "-c", 'echo "$A $B $*"', "sh", "--env-file", "missing"];
  const words = [...runtime, COMMAND, "run", "job", "--min-hold", "1m", ...files, "--", ...command];
  const ended = await launch(words, { B: "environment" }, "").finished;
  expect(ended).toMatchObject({ code: 0, stdout: "second environment --env-file missing\n", stderr: "" });
  expect(await client.send("EXISTS", "lock:job")).toBe(1);
});

test.for([
  { name: "REDIS_URL", code: 0, message: "REDIS_URL is already set" },
  { name: "KV_REST_API_URL", code: 2, message: "different backends" },
])("REDIS_URL in the environment does not silently override the file's $name", async ({ name, code, message }) => {
  const file = envFile(`${name}=redis://:hunter2@db.invalid`);
  const finished = await lock(file, { REDIS_URL: inject("redisUrl") });
  expect(finished).toMatchObject({ code, stderr: expect.stringContaining(message) });
  expect(finished.stderr).not.toContain("hunter2");
  expect(await lock([...file, "--redis", inject("redisUrl")])).toMatchObject({ code: 0, stderr: "" });
});

test("a bad env file is a usage error that does not show its contents", async () => {
  const bad = [
    ["--env-file", freshFile()],
    envFile(Buffer.from("REDIS_URL=redis://:hunter2@127.0.0.1", "utf16le")),
    envFile('REDIS_URL="redis://:hunter2@127.0.0.1'),
    envFile("KV_REST_API_URL=http://127.0.0.1:1\nKV_REST_API_TOKEN=hunter2 hunter2"),
    [...envFile("DATABASE_URL=hunter2"), "--database", "DATABASE_URL"],
  ];
  for (const args of bad) {
    const { code, stderr } = await lock(args);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/^holdfast: .*\n$/)]);
    expect(stderr).not.toContain("hunter2");
  }
});

const quotedFileOf = (bytes: number) => envFile(`A="${"x".repeat(bytes - 4)}"`);

test.for([
  { source: "a file", script: '"$0" "$1" status "$2" "$3"' },
  // After `--`, Node leaves the pipe to holdfast.
  { source: "a pipe", script: 'cat "$3" | "$0" -- "$1" status "$2" /dev/stdin' },
])("--env-file reads up to 4 MB from $source", async ({ script }) => {
  const env = { REDIS_URL: (await ownRedis()).url };
  const status = (bytes: number) =>
    launch(["sh", "-c", script, process.execPath, COMMAND, ...quotedFileOf(bytes)], env).finished;

  expect(await status(4 * 1024 * 1024)).toMatchObject({ code: 0 });
  expect(await status(4 * 1024 * 1024 + 1)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("larger than 4 MB"),
  });
});

const MANY_VARIABLES = Array.from({ length: 2000 }, (_, index) => `V${index}=${index}\n`).join("");

test("only the start of a huge file goes into the real environment, which slows down with each variable", () => {
  const env = {};
  loadEnvFiles(envFile(MANY_VARIABLES).slice(1), { env });
  expect(Object.keys(env)).toHaveLength(1000);
});

test("the end of a huge file still selects the server and reaches COMMAND", async () => {
  const { url, client } = await ownRedis();
  const file = envFile(`${MANY_VARIABLES}REDIS_URL=${url}`);
  const args = ["run", "job", "--min-hold", "1m", ...file, "--", "sh", "-c", 'echo "$V0 $V1998 $V1999"'];

  const ended = await launch([process.execPath, COMMAND, ...args], { V1998: "environment" }, "").finished;
  expect(ended).toMatchObject({ code: 0, stdout: "0 environment 1999\n", stderr: "" });
  expect(await client.send("EXISTS", "lock:job")).toBe(1);
});

test("a pipe that Node has drained is a usage error, instead of being ignored", async () => {
  const script = 'echo A=1 | "$0" "$1" status --env-file /dev/stdin';
  const ended = await launch(["sh", "-c", script, process.execPath, COMMAND], { REDIS_URL: inject("redisUrl") })
    .finished;
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining("is a pipe") });
});

test("whitespace around URLs and tokens is ignored, and a blank variable counts as unset", async () => {
  const { url, token } = closedLater(await startRestServer({ redisUrl: inject("redisUrl") }));
  const blank = { REDIS_URL: "\n", UPSTASH_REDIS_REST_URL: " ", UPSTASH_REDIS_REST_TOKEN: "\r" };
  const env = { ...blank, KV_REST_API_URL: ` ${url}\r\n`, KV_REST_API_TOKEN: ` ${token}\r\n` };
  expect(await lock([], env)).toMatchObject({ code: 0, stderr: "" });
  const database = readDatabaseServer({ redis: [], database: ["DB"] }, { DB: " postgres://db/shop\r\n" });
  expect(database?.url).toBe("postgres://db/shop");
});

test("an unexpanded reference is mentioned after a failure, without quoting it", async () => {
  const { host, port } = await ownRedis("--requirepass", "right");
  const rest = closedLater(await startRestServer({ redisUrl: inject("redisUrl") }));
  const reference = `\${HUNTER2}`;

  for (const [name, value, expectedCode, ...args] of [
    ["REDIS_URL", "$HUNTER2", 2, "status"],
    ["REDIS_URL", `redis://${host}:${reference}`, 2, "status"],
    ["REDIS_URL", `redis://:${reference}@${host}:${port}`, 3, "status"],
    ["REDIS_URL", `redis://:${reference}@${host}:${port}`, 3, "doctor"],
    ["KV_REST_API_TOKEN", reference, 3, "status", "--redis", rest.url],
    ["DB", reference, 2, "status", "--database", "DB"],
  ] as const) {
    const { code, stdout, stderr } = await runInSharedProcess([...args, ...envFile(`${name}=${value}`)]);
    expect([code, stderr]).toEqual([expectedCode, expect.stringContaining(`${name} seems to contain a reference`)]);
    expect(stdout + stderr).not.toContain("HUNTER2");
  }
});

test("a password that looks like a reference works silently, even if COMMAND fails", async () => {
  const password = `a\${B}c`;
  const { host, port } = await ownRedis("--requirepass", password);
  const env = { REDIS_URL: `redis://:${password}@${host}:${port}` };
  expect(await lock([], env)).toMatchObject({ code: 0, stderr: "" });
  expect(await holdfast(["run", "it", "--", "sh", "-c", "exit 3"], env)).toMatchObject({ code: 3, stderr: "" });
});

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
