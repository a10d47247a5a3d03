import { contenders } from "../contenders/all.ts";
import { PLAIN } from "../contenders/holdfast.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import type { Suite } from "../support/suite.ts";
import { type ConnectedContender, compare } from "./batches.ts";
import { requestsTo, withRedis } from "./redis.ts";
import { ADDED_LATENCY } from "./uncontended.ts";

const NAME_COUNTS: readonly number[] = [2, 20, 500];

async function timeCycles({ contender, client }: ConnectedContender, length: number, cycles: number): Promise<number> {
  if (!client.acquireAll) throw new Error(`${contender.name} has no multi-key lock`);
  const names = Array.from({ length }, (_, index) => `${contender.name} ${index}`);

  const startedAt = performance.now();
  for (let cycle = 0; cycle < cycles; cycle++) {
    const release = await client.acquireAll(names);
    await release();
  }
  return (performance.now() - startedAt) / cycles;
}

export const multiKeySuite: Suite = {
  name: "multi-key",
  summary: "acquire and release one lock on 2, 20 and 500 free names",
  packages: ["ioredis", "redlock"],
  run(context) {
    return withRedis(async function* (server) {
      const proxies = await startLatencyProxies([{ port: server.port, roundTrip: ADDED_LATENCY }]);
      try {
        for (const length of NAME_COUNTS) {
          yield await compare(context, {
            title: `A lock on ${length} names`,
            notes: ["A proxy delays each response. redlock's cycle is two round trips."],
            contenders: contenders("TCP", [PLAIN, "redlock"]),
            baseline: context.peers ? "redlock" : PLAIN,
            rounds: 20,
            cycles: context.quick ? 1 : 3,
            address: { port: proxies.ports[0] as number },
            batch: (connected, cycles) => timeCycles(connected, length, cycles),
            count: (work) => requestsTo(server, work),
          });
        }
      } finally {
        await proxies.close();
      }
    });
  },
};
