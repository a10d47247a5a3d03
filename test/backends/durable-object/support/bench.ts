import type { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import type { Answer, Order } from "../workers/locks.ts";
import { startWorker, storageFolder } from "./site.ts";

/** A Worker and its objects, shared by all tests in a file. */
export interface ObjectBench {
  miniflare: Miniflare;
  /** Sends an order to the Worker and returns its response. */
  ask(order: Order): Promise<Answer>;
  /** Kills workerd and restarts it with the same storage. */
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
