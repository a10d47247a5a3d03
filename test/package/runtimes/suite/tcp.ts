import type { Transport } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { nodeRedis } from "holdfast/node-redis";
import { Redis } from "ioredis";
import { createClient } from "redis";

/** Two adapters per TCP client library, to simulate two processes, and a function that closes the clients. */
export interface Tcp {
  ioredis: Transport[];
  "node-redis": Transport[];
  close(): Promise<void>;
}

/** Call this before any test, so that the connections are not reported as a test's leak. */
export async function connectTcp(url: string): Promise<Tcp> {
  const first = [0, 1].map(() => new Redis(url));
  // node-redis never cancels the timer of its default command timeout, which Deno reports as a leak.
  const second = [0, 1].map(() => createClient({ url, commandOptions: { timeout: 0 } }));
  // Ignore error events, because any client failure also fails a test.
  for (const client of [...first, ...second]) client.on("error", () => {});
  await Promise.all([...first.map((client) => client.ping()), ...second.map((client) => client.connect())]);
  return {
    ioredis: first.map((client) => ioredis(client)),
    "node-redis": second.map((client) => nodeRedis(client)),
    async close() {
      await Promise.all([...first.map((client) => client.quit()), ...second.map((client) => client.close())]);
    },
  };
}
