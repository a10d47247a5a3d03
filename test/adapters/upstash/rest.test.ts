import { Redis as UpstashRedis } from "@upstash/redis";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import { createLocks } from "../../../src/index.ts";
import { EXTEND, QUERY } from "../../../src/protocol/lock-scripts.ts";
import { expectBackendError, failsWith, outcome, SLACK } from "../../support/outcome.ts";
import { withOwnFetch } from "../../support/own-fetch.ts";
import { commandTimeoutFor, DEFINITIVE_FAULTS, type Mishap, TRANSIENT_FAULTS } from "../../support/upstash/failures.ts";
import { type RestClientKind, type RestFixture, restFixture } from "../../support/upstash/fixture.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const prefix = `${inject("redisPrefix")}faults:`;
const CALLERS: [caller: RestClientKind, fence: boolean][] = [
  ["own", true],
  ["own", false],
  ["sdk", true],
];

let rest: RestFixture;
beforeAll(async () => {
  rest = await restFixture(prefix, { redisUrl: inject("redisUrl") });
});
afterAll(() => rest.close());

describe.concurrent.each(CALLERS)("%s, fence: %s", (caller, fence) => {
  function stage(mishap: Mishap) {
    const lock = rest.fresh();
    const options = { fence, owner: "somebody", ttl: 30_000, wait: "1m", retry: { min: 10, max: 40 } } as const;
    return {
      lock,
      locks: rest.locks({ ...options, commandTimeout: commandTimeoutFor(mishap) }, caller),
      hurt(times = 1, script = "") {
        const when = (command: string[]) => lock.about(command) && `${command[1]}`.includes(script);
        return rest.server.faults.next(mishap.kind, { ...mishap.options, when, times });
      },
      sent: () => rest.server.requests.filter(({ command }) => lock.about(command)).length,
    };
  }

  test.each(TRANSIENT_FAULTS)(
    "%s on each request of a lock's lifecycle: every result is correct, and no keys are left",
    async (mishap) => {
      const { lock, locks, hurt } = stage(mishap);
      /** A request without a response times out with a `BACKEND` error, rather than returning true or false. */
      async function hurtIn<T>(script: string, call: () => Promise<T>, answer: T): Promise<void> {
        // Only this script, because a request that timed out during the acquisition may still arrive.
        const { done } = hurt(1, script);
        if (mishap.silent) await failsWith("BACKEND", call());
        else expect(await call()).toEqual(answer);
        // The Upstash client has no timeout, so a stalled request stays open until the server closes.
        if (!mishap.silent || caller === "own") await done;
      }
      hurt();
      const lease = await locks.acquire(lock.name);
      expect(await rest.holder(lock)).toBe(lease.token);
      await hurtIn(EXTEND, () => lease.extend("60s"), expect.any(Number));
      await hurtIn(EXTEND, () => lease.verify(), true);
      await hurtIn(QUERY, () => locks.query(lock.name), expect.objectContaining({ held: true }));
      expect(lease.held).toBe(true);
      // The second fault hits the release's retry, if there is one.
      hurt(2);
      expect(await lease.release()).toBe(true);
      await rest.expectNothingLeft(lock);
    },
  );

  test.each(DEFINITIVE_FAULTS)(
    "%s: every call fails immediately with a helpful message",
    async (mishap, says, hint) => {
      const { lock, locks, hurt, sent } = stage(mishap);
      async function refused(call: () => Promise<unknown>, times = 1): Promise<void> {
        const before = sent();
        hurt(times);
        const error = await expectBackendError(call(), says, hint);
        expect(sent()).toBe(before + times);
        // The client quotes the whole command, lock token included, in its errors.
        const shown = [error.message, error.stack, String(error.cause), (error.cause as Error).stack].join();
        expect(shown).not.toMatch(/\bt[\w-]{22}\b/);
        expect(shown).not.toContain(rest.server.token);
      }
      await refused(() => locks.acquire(lock.name));
      await rest.expectNothingLeft(lock);
      const lease = await locks.acquire(lock.name);
      for (const call of [() => lease.extend("60s"), () => lease.verify(), () => locks.query(lock.name)])
        await refused(call);
      expect(lease.held).toBe(true);
      // The release is repeated without its receipt.
      await refused(() => lease.release(), 2);
      expect(await locks.forceRelease(lock.name)).toBe(true);
    },
  );
});

test("list continues after a failed page, and throws if the server never responds", async () => {
  const one = rest.fresh();
  const locks = rest.locks({ prefix: `${prefix}list:` });
  await using _held = await locks.acquire(one.name);
  const scan = (command: string[]) => command.some((part) => part.includes("list:*"));
  rest.server.faults.next("badGateway", { when: scan });
  const names: string[] = [];
  for await (const { name } of locks.list()) names.push(name);
  expect(names).toEqual([one.name]);

  rest.server.faults.always("dropRequest", { when: scan });
  await expect(locks.list()[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: "BACKEND" });
});

test("a release whose reply was lost returns true, however many others held the lock before the retry", async () => {
  const lock = rest.fresh();
  const locks = rest.locks({ ttl: "30s" });
  const lease = await rest.locks({ ttl: "30s", fence: false }).acquire(lock.name);
  rest.server.faults.next("dropReply", { when: (command) => lock.about(command) });
  const second = rest.server.faults.next("hold", { when: (command) => lock.about(command) });
  const first = lease.release();
  await second.hit;
  // A lock's record keeps only the last eight tokens.
  for (let n = 0; n < 10; n++) await locks.request(lock.name, () => {});
  second.release();
  expect(await first).toBe(true);
  await rest.expectNothingLeft(lock);
});

/** Simulates a server restart: the reply to the first request is lost, and the next connection is refused. */
function restarting(): typeof fetch {
  const platforms = fetch;
  const failed = (code: string) => new TypeError("fetch failed", { cause: Object.assign(new Error(code), { code }) });
  let nth = 0;
  return async (url, init) => {
    nth++;
    if (nth === 1) await (await platforms(url, init)).text();
    if (nth === 1) throw failed("ECONNRESET");
    if (nth === 2) throw failed("ECONNREFUSED");
    return platforms(url, init);
  };
}

// A client that retries on its own reports only the last failure, but an earlier attempt may have been executed.
test.each([true, false])("a refused connection after a lost reply leaks no lock (fence: %s)", async (fence) => {
  const lock = rest.fresh();
  const { url, token } = rest.server;
  const client = new UpstashRedis({ url, token, retry: { retries: 1, backoff: () => 10 } });
  const locks = createLocks(upstash(client), { prefix, ttl: "30s", fence });
  const { value: lease, error } = await withOwnFetch(restarting(), () => outcome(locks.tryAcquire(lock.name)));
  if (lease) expect(await lease.release()).toBe(true);
  else expect(error).toMatchObject({ code: "BACKEND" });
  await rest.expectNothingLeft(lock, SLACK);
});

test("the Upstash adapters ignore whitespace around the URL and token", async () => {
  const server = await startRestServer({ redisUrl: inject("redisUrl") });
  const [url, token] = [` ${server.url}/ \r\n`, `\n${server.token}\r\n`];
  const env = { UPSTASH_REDIS_REST_URL: "\n", KV_REST_API_URL: url, KV_REST_API_TOKEN: token };
  const options = { prefix: `${inject("redisPrefix")}padded:`, fence: false };
  const holder = createLocks(upstash.fromEnv(env), options);
  const waiter = createLocks(upstash({ url, token, subscribe }), options);
  onTestFinished(async () => {
    await Promise.all([holder.close(), waiter.close()]);
    await server.close();
  });
  const lease = await holder.acquire("x");
  const waited = waiter.request("x", () => "done");
  await expect.poll(() => server.requests.map(({ command }) => command[0])).toContain("SUBSCRIBE");
  await lease.release();
  expect(await waited).toBe("done");
});
