import { afterAll, describe } from "vitest";
import { testConformance } from "../../../support/redis/conformance.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startReplica, untilReplicating } from "../../../support/servers/redis-replica.ts";
import { SHORT_SUITE } from "../../../support/short-suite.ts";
import { CLIENTS, KINDS } from "./clients.ts";

const primary = await startRedis({ args: ["--repl-diskless-sync-delay", "0"] });
const replica = await startReplica(primary);
await untilReplicating(primary);
afterAll(() => Promise.all([primary.stop(), replica.stop()]));

describe.each(KINDS)("%s with replicas: 1", (kind) => {
  async function connect(url: string) {
    const { adapter, close } = await CLIENTS[kind](url);
    return { transport: adapter(), close };
  }
  testConformance(connect, process.env.HOLDFAST_LONG ? { withFair: true } : { only: SHORT_SUITE }, primary.url);
});
