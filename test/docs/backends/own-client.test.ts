/** Checks the reason for the rule in docs/backends/redis.md that the locks have their own client. */
import { hostname } from "node:os";
import { parse } from "node:querystring";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { startRedis } from "../../support/servers/redis.ts";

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
  ["docs/backends/redis.md", "{ locks, lockClient: redis }"],
  ["docs/migrating/libraries.md", "{ locks: createLocks(transport), lockClient }"],
])("the locks of %s survive the application's failed multi()", async (page, result) => {
  const { url, client } = await applicationClient();
  const process = { env: { REDIS_URL: url } };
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
