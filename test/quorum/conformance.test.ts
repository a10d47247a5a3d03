import { Redis } from "ioredis";
import { afterAll, describe, inject, test, vi } from "vitest";
import { ioredis } from "../../adapters/ioredis.ts";
import { memory } from "../../adapters/memory.ts";
import type { Transport } from "../../src/index.ts";
import { SCAN } from "../../src/protocol/lock-scripts.ts";
import { quorum } from "../../src/quorum.ts";
import { rawCommands } from "../support/redis/raw-commands.ts";
import { fullSuite } from "../support/scenarios/on-sources.ts";
import { startRedis } from "../support/servers/redis.ts";

vi.setConfig({ maxConcurrency: 40, testTimeout: 60_000 });

/** These tests assume a single store. A quorum outvotes one that fails or has the key, and sends more requests. */
const OF_ONE_STORE = new RegExp(
  "^(port|neighbours|malformed replies|lost replies): |^stragglers: (a release that overtakes|a slow answer|a lease's own)" +
    "|^keys: (a key that|a lock without expiry|another library)|^locks: holdfast excludes another library" +
    "|^waiting: without a fence a null is believed",
);

/** Simulates a separate store on the same server by prefixing its keys. */
function apart(transport: Transport, front: string): Transport {
  return {
    set: (key, value, options) => transport.set(front + key, value, options),
    async eval(script, keys, args) {
      const [cursor = "", pattern = ""] = args;
      if (script !== SCAN)
        return transport.eval(
          script,
          keys.map((key) => front + key),
          args,
        );
      const page = (await transport.eval(script, keys, [cursor, front + pattern])) as string[];
      return page.map((item, index) => (index ? `=${item.slice(1 + front.length)}` : item));
    },
  };
}

describe.concurrent("one store", () => {
  const store = memory();
  fullSuite({
    test: test.concurrent,
    transport: () => store,
    compose: (one) => quorum([one], { timeout: "10s" }),
  });
});

describe.concurrent("three stores on Redis", async () => {
  // The suite sends SCRIPT FLUSH.
  const server = await startRedis();
  const commands = rawCommands([server.url]);
  const client = new Redis(server.url);
  afterAll(async () => {
    commands.close();
    await client.quit();
    await server.stop();
  });
  fullSuite({
    test: (name, run) => OF_ONE_STORE.test(name) || test.concurrent(name, run),
    transport: () => ioredis(client),
    prefix: inject("redisPrefix"),
    commands: commands.send,
    compose: (one) => quorum([one, apart(one, "second:"), apart(one, "third:")], { maxTtl: 0, timeout: "10s" }),
  });
});
