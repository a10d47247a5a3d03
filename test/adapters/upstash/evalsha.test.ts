import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";

let server: RedisServer;
beforeAll(async () => {
  server = await startRedis();
});
afterAll(() => server.stop());

function openLocks(transport: Transport, options?: LocksOptions): Locks {
  const locks = createLocks(transport, { commandTimeout: "20s", onEvent() {}, ...options });
  onTestFinished(() => locks.close());
  return locks;
}

async function openRest(): Promise<RestServer> {
  const rest = await startRestServer({ redisUrl: server.url });
  onTestFinished(rest.close);
  return rest;
}

test.for([{ fence: true }, { fence: false }])(
  "an uncontended cycle over REST sends two requests and at most 1,000 bytes with fence: $fence",
  async ({ fence }) => {
    const { url, token } = await openRest();
    const bodies: string[] = [];
    const transport = upstash({
      url,
      token,
      fetch(target, init) {
        bodies.push(init.body);
        return fetch(target, init);
      },
    });
    const locks = openLocks(transport, { fence } as LocksOptions);
    async function measureCycle(): Promise<number> {
      bodies.length = 0;
      await locks.request("invoice:42", () => {});
      return Buffer.byteLength(bodies.join(""));
    }

    // The hashes are computed in the background.
    await expect.poll(measureCycle).toBeLessThanOrEqual(1000);
    expect(bodies).toHaveLength(2);
  },
);
