/**
 * A process that queues for locks. It reads one {@link Order} per line from stdin, and prints one line per event.
 * Arguments: the client name, the URL, the REST token and the key prefix.
 */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import type { AcquireOptions } from "../../src/index.ts";
import { createLocks } from "../../src/index.ts";
import { CLIENTS, type Connect, REST_CLIENTS } from "../support/redis/clients.ts";

/** Tells the process to queue for a lock, hold it for `hold` milliseconds, and release it. */
export interface Order {
  id: string;
  name: string;
  hold: number;
  options?: AcquireOptions;
}

/** An event that the process prints. `at` is the wall-clock time just after acquiring or just before releasing. */
export interface Said {
  id: string;
  event: "ready" | "granted" | "released" | "failed";
  at: number;
  fence?: number;
  error?: string;
}

const [kind = "", url = "", token = "", prefix = ""] = process.argv.slice(2);

const transport = token ? await REST_CLIENTS.REST({ url, token }) : (await (CLIENTS[kind] as Connect)(url)).transport;
const say = (said: Omit<Said, "at">) => process.stdout.write(`${JSON.stringify({ ...said, at: Date.now() })}\n`);
const locks = createLocks(transport, { prefix, fair: true, wait: "1m", ttl: "10s", renew: true });

async function run({ id, name, hold, options }: Order): Promise<void> {
  try {
    const lease = await locks.acquire(name, { owner: id, ...options });
    say({ id, event: "granted", fence: lease.fence });
    await sleep(hold);
    say({ id, event: "released" });
    await lease.release();
  } catch (error) {
    say({ id, event: "failed", error: String(error) });
  }
}

say({ id: "", event: "ready" });
for await (const line of createInterface({ input: process.stdin })) void run(JSON.parse(line));
process.exit();
