/** Checks that docs/operate/errors.md quotes the messages as they are printed, because people search the page for them. */
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { lostError } from "../../../src/core/hold/lost-error.ts";
import { createLocks } from "../../../src/index.ts";
import { read } from "../../support/docs/markdown.ts";
import { rejection } from "../../support/outcome.ts";
import { startRedis } from "../../support/servers/redis.ts";

const withoutNumbers = (text: string) => text.replace(/\d+/g, "0");
const page = withoutNumbers(read("docs/operate/errors.md"));
const messageOf = async (call: Promise<unknown>) => withoutNumbers(((await rejection(call)) as Error).message);

test.each(["expired", "unreachable", "deleted", "taken"] as const)(
  "the message of a lock that was lost with the reason %s is documented",
  (reason) => {
    expect(page).toContain(`\`${lostError("job", reason).message}\``);
  },
);

test("the messages of a timeout and of closed locks are documented", async () => {
  const store = memory();
  const [holder, locks] = [createLocks(store, { owner: "worker-7" }), createLocks(store)];
  const lease = await holder.acquire("invoice:42");
  expect(page).toContain(await messageOf(locks.acquire("invoice:42", { wait: 100 })));
  await lease.release();
  await locks.close();
  expect(page).toContain(await messageOf(locks.acquire("job")));
});

test("the message of too few replicas is documented", async () => {
  const server = await startRedis();
  const redis = new Redis(server.url);
  const locks = createLocks(ioredis(redis, { replicas: 1 }));
  onTestFinished(async () => {
    await locks.close();
    redis.disconnect();
    await server.stop();
  });
  const reason = async () => (await messageOf(locks.tryAcquire("job"))).replace(/^.*? on Redis: /, "");

  expect(page).toContain(`\`${await reason()}\``);
});
