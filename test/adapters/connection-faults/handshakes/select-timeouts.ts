// ioredis's own `commandTimeout` can end the SELECT of a handshake, and the client then discards Redis's response.
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import { describe, expect, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import type { Locks } from "../../../../src/index.ts";
import { RESPOND_WITH_BUSY, sendOnce } from "../../../support/redis/resp.ts";
import { until } from "../../../support/until.ts";
import type { IoredisRelease } from "../clients/redis-versions.ts";
import { ignore } from "../entries.ts";
import { type HandshakeClient, RECONNECT_DELAY } from "./clients.ts";
import { DATABASE, type Fixture, openFixture, untilHeld } from "./fixture.ts";
import { SELECT } from "./situations.ts";

const COMMAND_TIMEOUT = 700;

interface Scene extends Fixture {
  redis: Redis;
  locks: Locks;
  /** Waits until ioredis has given up on a SELECT. */
  untilTimeout(): Promise<void>;
}

/** Any other command of the handshake would time out too and end the connection, so the client sends none. */
async function openScene(release: IoredisRelease, more?: { enableAutoPipelining: boolean }): Promise<Scene> {
  const options = { ...clientOptions, enableReadyCheck: false, disableClientInfo: true, protocol: 2 as const };
  let redis!: Redis;
  let timeouts = 0;

  const open: HandshakeClient["open"] = async (address, db) => {
    const settings = { commandTimeout: COMMAND_TIMEOUT, retryStrategy: () => RECONNECT_DELAY };
    redis = new (release.load().default)({ ...options, ...address, ...settings, ...more, db });
    redis.on("error", ({ message }) => {
      if (message.includes("Command timed out")) timeouts++;
    });
    return { createTransport: () => ioredis(redis), close: () => redis.disconnect() };
  };

  const fixture = await openFixture({ name: release.name, open });
  await fixture.send("ACL", "SETUSER", "default", "nopass");
  const locks = await fixture.connect();
  await untilHeld(locks);

  return {
    ...fixture,
    redis,
    locks,
    untilTimeout() {
      const before = timeouts;
      return until(async () => timeouts > before, "The SELECT did not time out");
    },
  };
}

/** Makes the client reconnect, and keeps Redis's responses from it until its SELECT has timed out. */
async function reconnectWithoutResponses({ proxy, untilTimeout }: Scene): Promise<void> {
  proxy.cut();
  proxy.blackhole(true, "replies");
  await untilTimeout();
}

/** Starts a call between a SELECT and its timeout. The responses then arrive together, in time for that call. */
async function callBeforeTimeout<T>(scene: Scene, call: () => Promise<T>): Promise<T> {
  const hasSentSelect = scene.untilTraffic(SELECT);
  const hasTimedOut = reconnectWithoutResponses(scene);
  await hasSentSelect;
  await sleep(COMMAND_TIMEOUT / 2);

  const [result] = await Promise.all([call(), hasTimedOut.then(() => scene.proxy.blackhole(false))]);
  return result;
}

async function readDatabase(redis: Redis): Promise<number> {
  return Number(/ db=(\d+)/.exec(`${await redis.call("client", "info")}`)?.[1]);
}

export function testSelectTimeouts(releases: IoredisRelease[]): void {
  describe.each(releases)("after a SELECT of $name has timed out", (release) => {
    test.concurrent("a slow script admits no second holder", async () => {
      await using scene = await openScene(release);
      // Redis is silent for this long, and then responds to everything with BUSY.
      await scene.send("CONFIG", "SET", "lua-time-limit", `${3.5 * COMMAND_TIMEOUT}`);

      const hasStarted = scene.untilTraffic(/while true/);
      const script = sendOnce(scene.proxy.url, "EVAL", "while true do end", "0").catch(ignore);
      await hasStarted;
      scene.proxy.cut();
      await scene.untilTraffic(/-BUSY/).finally(() => scene.send("SCRIPT", "KILL"));
      await script;

      await untilHeld(scene.locks);
    });

    describe.for([false, true])("with enableAutoPipelining: %s", (enableAutoPipelining) => {
      test.concurrent("a grant from before the next SELECT does not count", async () => {
        await using scene = await openScene(release, { enableAutoPipelining });
        scene.proxy.rewriteOnce(SELECT, RESPOND_WITH_BUSY);

        await callBeforeTimeout(scene, () => untilHeld(scene.locks));
      });
    });

    test.concurrent("a single attempt succeeds if that SELECT was only slow", async () => {
      await using scene = await openScene(release);

      // The client's own timeout can end the attempt too, if the test stalls.
      const error = await callBeforeTimeout(scene, () => scene.locks.tryAcquire("free").then(() => "", String));

      expect(error).toMatch(/^$|Command timed out/);
    });

    test.concurrent("a slow link keeps its connection", async () => {
      await using scene = await openScene(release);

      await reconnectWithoutResponses(scene);
      const { accepted } = scene.proxy;
      await sleep(2 * COMMAND_TIMEOUT);
      scene.proxy.blackhole(false);

      await untilHeld(scene.locks);
      expect(scene.proxy.accepted).toBe(accepted);
    });

    test.concurrent("the client stays in a database that the application has selected since", async ({ expect }) => {
      await using scene = await openScene(release);
      const { redis } = scene;

      await reconnectWithoutResponses(scene);
      await redis.select(DATABASE + 1).catch(ignore);
      await sleep(COMMAND_TIMEOUT);
      scene.proxy.blackhole(false);

      await expect.poll(() => readDatabase(redis)).toBe(DATABASE + 1);
    });
  });
}
