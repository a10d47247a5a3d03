import type { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import { storageFolder } from "../servers/storage-folder.ts";
import { until } from "../until.ts";
import { LOCKS_WORKER, startWorker } from "./durable-object.ts";
import type { Answer, Order } from "./entries/locks.ts";

/** A Worker and its objects, shared by all tests in a file. */
export interface ObjectFixture {
  miniflare: Miniflare;
  /** Sends an order to the Worker and returns its response. */
  sendOrder(order: Order): Promise<Answer>;
  /** Resolves when the lock's waiters have subscribed `times` times in total, and have gone back to sleep. */
  subscribed(name: string, times?: number): Promise<void>;
  /** Kills workerd and restarts it with the same storage. */
  restart(): Promise<void>;
}

export function objectFixture(): ObjectFixture {
  let storage: ReturnType<typeof storageFolder>;
  const fixture: ObjectFixture = {
    miniflare: undefined as never,
    async sendOrder(order) {
      const response = await fixture.miniflare.dispatchFetch("http://worker/", {
        method: "POST",
        body: JSON.stringify(order),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(text);
      return JSON.parse(text) as Answer;
    },
    subscribed: (name, times = 1) =>
      until(
        async () => (await fixture.sendOrder({ do: "subscriptions", name })).value >= times,
        "no waiter subscribed",
      ),
    async restart() {
      await fixture.miniflare.dispose();
      fixture.miniflare = await startWorker(LOCKS_WORKER, { storage: storage.path });
    },
  };
  beforeAll(async () => {
    storage = storageFolder();
    fixture.miniflare = await startWorker(LOCKS_WORKER, { storage: storage.path });
  });
  afterAll(async () => {
    await fixture.miniflare?.dispose();
    storage?.remove();
  });
  return fixture;
}
