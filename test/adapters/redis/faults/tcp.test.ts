import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, inject, test } from "vitest";
import type { Lease } from "../../../../src/index.ts";
import { failsWith, outcome, SLACK } from "../../../support/outcome.ts";
import { CLIENTS } from "../../../support/redis/tcp-clients.ts";
import { tcpFixture } from "../../../support/redis/tcp-fixture.ts";

const TTL = 1500;
const lost = (lease: Lease) => new Promise((resolve) => lease.signal.addEventListener("abort", resolve));

describe.concurrent.each(CLIENTS)("%s", (kind) => {
  const fixture = () => tcpFixture(kind, inject("redisUrl"), `${inject("redisPrefix")}tcp-${kind}:`);

  test("if the connection goes silent while the lock is held, the signal fires and request settles", async () => {
    await using tcp = await fixture();
    const lock = tcp.fresh();
    // Long enough for two failed renewals, even on a busy machine.
    const ttl = 4 * TTL;
    const call = tcp.locks({ ttl, commandTimeout: TTL }).request(lock.name, async (lease) => {
      tcp.proxy.blackhole(true);
      await lost(lease);
      expect(lease.held).toBe(false);
      return "unprotected";
    });
    expect(await failsWith("LOST", call)).toMatchObject({ reason: "unreachable", result: "unprotected" });
    // The delayed requests arrive now, and must not recreate the lock.
    tcp.proxy.blackhole(false);
    await sleep(100);
    await tcp.expectNothingLeft(lock, ttl + SLACK);
  });

  test.each(["requests", "replies"] as const)(
    "every operation survives a dropped connection that loses %s",
    async (which) => {
      await using tcp = await fixture();
      const lock = tcp.fresh();
      const locks = tcp.locks();
      /** Drops the connection while the proxy is holding back the request or its reply. */
      async function cutDuring<T>(step: () => Promise<T>): Promise<T> {
        tcp.proxy.blackhole(true, which);
        const call = step();
        call.catch(() => {});
        await sleep(60);
        tcp.proxy.cut();
        tcp.proxy.blackhole(false);
        return call;
      }
      const lease = await cutDuring(() => locks.acquire(lock.name));
      expect(await tcp.holder(lock)).toBe(lease.token);
      await cutDuring(() => lease.extend("60s"));
      expect(await cutDuring(() => lease.verify())).toBe(true);
      expect(await cutDuring(() => locks.query(lock.name))).toMatchObject({ held: true });
      expect(await cutDuring(() => lease.release())).toBe(true);
      await locks.acquire(lock.name);
      expect(await cutDuring(() => locks.forceRelease(lock.name))).toBe(true);
      const { value, error } = await outcome(cutDuring(() => locks.tryAcquire(lock.name)));
      if (value) expect(await value.release()).toBe(true);
      else expect(error).toMatchObject({ code: "BACKEND" });
      await tcp.expectNothingLeft(lock, SLACK);
    },
  );

  test("with constantly dropped connections, ten contenders all get the lock and never overlap", async () => {
    await using tcp = await fixture();
    const lock = tcp.fresh();
    const locks = tcp.locks({ ttl: "20s", wait: "1m", retry: { min: 5, max: 30 } });
    let running = true;
    const cutting = (async () => {
      while (running) {
        tcp.proxy.cut();
        await sleep(150);
      }
    })();
    let inside = 0;
    const fences: number[] = [];
    const work = async () => {
      for (let round = 0; round < 4; round++) {
        await locks.request(lock.name, async ({ fence }) => {
          expect(++inside).toBe(1);
          fences.push(fence);
          await sleep(1);
          inside--;
        });
      }
    };
    await Promise.all(Array.from({ length: 10 }, work)).finally(() => {
      running = false;
    });
    await cutting;
    expect(fences).toHaveLength(40);
    expect(fences).toEqual([...fences].sort((a, b) => a - b));
    await tcp.expectNothingLeft(lock);
  });
});
