import type { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import type { Answer, Order } from "../workers/locks.ts";
import { startWorker, storageFolder } from "./site.ts";

/** A Worker with its objects, from the first test of a file to the last. */
export interface ObjectBench {
  miniflare: Miniflare;
  /** What the Worker answers to an order. */
  ask(order: Order): Promise<Answer>;
  /** Kills workerd, and starts it on the same storage. */
  restart(): Promise<void>;
}

export function objectBench(): ObjectBench {
  let storage: ReturnType<typeof storageFolder>;
  const bench: ObjectBench = {
    miniflare: undefined as never,
    async ask(order) {
      const response = await bench.miniflare.dispatchFetch("http://worker/", {
        method: "POST",
        body: JSON.stringify(order),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return JSON.parse(text) as Answer;
    },
    async restart() {
      await bench.miniflare.dispose();
      bench.miniflare = await startWorker("locks", { storage: storage.path });
    },
  };
  beforeAll(async () => {
    storage = storageFolder();
    bench.miniflare = await startWorker("locks", { storage: storage.path });
  });
  afterAll(async () => {
    await bench.miniflare?.dispose();
    storage?.remove();
  });
  return bench;
}
