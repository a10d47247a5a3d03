import { contenders } from "../contenders/all.ts";
import { PLAIN } from "../contenders/holdfast.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import type { RunContext, Section, Suite } from "../support/suite.ts";
import { type ConnectedContender, compare } from "./batches.ts";
import { type Burst, measureOrders } from "./orders.ts";
import { requestsTo, withRedis } from "./redis.ts";
import { withRemoteRest } from "./remote-rest.ts";
import { ADDED_LATENCY } from "./uncontended.ts";

const NAME_COUNTS: readonly number[] = [2, 24, 500];

const BURSTS: readonly Burst[] = [
  { title: "One order of 24 seats", orders: 1, fewestSeats: 24, mostSeats: 24 },
  { title: "60 overlapping orders of 2 to 24 seats", orders: 60, fewestSeats: 2, mostSeats: 24 },
];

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

function measureFreeNames(context: RunContext): AsyncGenerator<Section, void> {
  return withRedis(async function* (server) {
    const proxies = await startLatencyProxies([{ port: server.port, roundTrip: ADDED_LATENCY }]);
    try {
      for (const length of NAME_COUNTS) {
        const title = `A lock on ${length} names`;
        if (!title.includes(context.only)) continue;

        yield await compare(context, {
          title,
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
}

export const multiKeySuite: Suite = {
  name: "multi-key",
  summary: "one lock on 2, 24 and 500 free names, and orders for overlapping seats",
  packages: ["ioredis", "redlock"],
  async *run(context) {
    yield* withRemoteRest(async function* (remote) {
      for (const burst of BURSTS) {
        if (burst.title.includes(context.only)) yield await measureOrders(context, remote, burst);
      }
    });
    yield* measureFreeNames(context);
  },
};
