// Runs the Redis page's setups, and checks the advice on the locks' own client and its error listener.
import { once } from "node:events";
import { globSync } from "node:fs";
import { hostname } from "node:os";
import { parse } from "node:querystring";
import { format } from "node:util";
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import { describe, expect, inject, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { createLocksProject, expectRefusal, expectTurns } from "../../support/docs/locks-project.ts";
import { blocksOf, pages, read, root } from "../../support/docs/markdown.ts";
import { AsyncFunction, findSample, sampleBody } from "../../support/docs/samples.ts";
import { type ClusterNode, startOwnCluster, startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/backends/redis.md";
const IOREDIS = findSample(PAGE, "ioredis(redis)");

describe.each([
  ["ioredis", IOREDIS],
  ["node-redis", findSample(PAGE, "nodeRedis(")],
])("locks.ts with %s", (_, locksFile) => {
  test("lets three processes take turns and exit", async () => {
    const server = await startRedis();
    onTestFinished(() => server.stop());

    await expectTurns(createLocksProject({ "locks.ts": locksFile }), { REDIS_URL: server.url });
  });

  test("refuses to start without a URL", () => expectRefusal(locksFile, "REDIS_URL"));
});

test("locks.ts with the Cluster's client lets three processes take turns and exit", async () => {
  const { nodes, stop } = await startOwnCluster();
  onTestFinished(stop);
  const { host, port } = nodes[0] as ClusterNode;
  // This Cluster has no TLS.
  const client = findSample(PAGE, "new Cluster(")
    .replace(/^import { clientOptions.*/, "")
    .replace("port: 6379", `port: ${port}`)
    .replace("tls: {},", "");
  const locksFile = IOREDIS.replace(/^const url.*?(?=^export)/ms, client);
  expect(locksFile).toContain(`port: ${port}`);

  await expectTurns(createLocksProject({ "locks.ts": locksFile }), { REDIS_HOST: host });
});

// Why the locks need their own client.

async function applicationClient(): Promise<{ url: string; client: Redis }> {
  const server = await startRedis();
  onTestFinished(() => server.stop());

  const client = new Redis(server.url);
  onTestFinished(() => client.disconnect());
  await client.ping();
  return { url: server.url, client };
}

/** A parsed form has no prototype, so ioredis cannot convert it to a string. */
async function failMulti(client: Redis): Promise<void> {
  const form = parse("color=red") as unknown as string;
  await expect(async () => client.multi().set("form", form).exec()).rejects.toThrow(TypeError);
}

// If a new release of ioredis fails this test, add its version to docs/reference/versions.md.
test("after a failed multi(), ioredis gives a command the response to another", async () => {
  const { client } = await applicationClient();
  await failMulti(client);

  const [firstResponse] = ["first", "later", "later", "later"].map((word) => client.echo(word).catch(() => "closed"));
  expect(await firstResponse).toBe("later");
});

test.each([
  [PAGE, "{ locks, lockClient: redis }"],
  ["docs/migrating/libraries.md", "{ locks: createLocks(transport), lockClient }"],
])("the locks of %s survive the application's failed multi()", async (page, result) => {
  const { url, client } = await applicationClient();
  const process = { env: { REDIS_URL: url, LOCK_PREFIX: "lock:" } };
  const scope = { Redis, clientOptions, createLocks, hostname, ioredis, process, redis: client };
  const body = `{${sampleBody(page, "ioredis(")} return ${result};}`;
  const setUp = new AsyncFunction(...Object.keys(scope), body);
  const { locks, lockClient }: { locks: Locks; lockClient: Redis } = await setUp(...Object.values(scope));
  onTestFinished(() => locks.close().finally(() => lockClient.disconnect()));

  const users = ["ann", "bob"];
  const tokenOf = (user: string) => singleFlight(locks, user, { keep: "5m" }, () => `token of ${user}`);
  await Promise.all(users.map(tokenOf));
  await locks.acquire("held", { ttl: "5m" });

  await failMulti(client);

  const leases = await Promise.all(["held", "free"].map((name) => locks.tryAcquire(name)));
  expect(leases).toMatchObject([null, { name: "free" }]);
  expect(await Promise.all(users.map(tokenOf))).toEqual(["token of ann", "token of bob"]);
});

const PASSWORD = "Made7upSecret4x";

/** The source of each `error` listener in code that uses ioredis. */
function listeners(): string[] {
  const samples = pages().flatMap((page) => blocksOf(page).map(({ code }) => code));
  const examples = globSync("examples/*/*.ts", { cwd: root }).map(read);
  const sources = [...samples, ...examples].filter((code) => /ioredis|bullmq/.test(code));
  return sources.flatMap((code) => code.match(/(?<=\.on\("(?:node )?error", ).*(?=\);)/g) ?? []);
}

test("the samples log a failed login on ioredis 5 without its password", async () => {
  const url = Object.assign(new URL(inject("redisUrl")), { username: "nobody", password: PASSWORD });
  const client = new Redis5(url.href).on("error", () => {});
  onTestFinished(() => client.disconnect());
  const [error] = await once(client, "error");
  expect(format(error)).toContain(PASSWORD);

  const logs = listeners().map((listener) => new Function("console", `return ${listener}`)({ error: format })(error));

  expect(new Set(logs)).toEqual(new Set([error.message]));
});
