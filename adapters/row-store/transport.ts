import type { Transport } from "../../src/api/transport.ts";
import { SCAN } from "../../src/protocol/lock-scripts.ts";
import { readArguments } from "../../src/protocol/signatures.ts";
import { VERSION } from "../../src/protocol/version.ts";
import { prefixOf } from "../js-scripts/lock-scripts.ts";
import { type Capacity, Scheduler } from "./scheduler.ts";
import { createStep, stepOfSetCommand } from "./step.ts";
import type { RowStore } from "./store.ts";

/** Builds a transport that runs the JavaScript ports of the scripts on the rows of a store. */
export function createRowTransport(
  store: RowStore,
  capacity: Capacity,
  identity: { server: string; advice: string },
): Transport {
  const scheduler = new Scheduler(store, capacity, identity.advice);
  return {
    ...identity,
    holdfastVersion: VERSION,
    redisErrors: false,
    connection: capacity.isBinding ? undefined : "pool",
    sharesProcess: !!capacity.sharesProcess,
    set: (key, value, { px }, timeout) => scheduler.run(key, stepOfSetCommand(key, value, px), timeout),
    async eval(script, keys, args, timeout) {
      if (script !== SCAN) return scheduler.run(keys[0] as string, createStep(script, keys, args), timeout);
      const locks = await store.list(prefixOf(readArguments("scan", args).pattern));
      return ["0", ...locks].map((text) => `=${text}`);
    },
  };
}
