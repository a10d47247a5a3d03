// A process that runs the README's sample on Redis, and prints each of its events with the time.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { lead } from "../../../../src/leader.ts";

/** Durations in milliseconds. */
export interface Timing {
  /** How long the work continues after its signal has aborted. */
  timeToStop: number;
  /** @default that of `createLocks` */
  ttl?: number;
  /** @default that of `clientOptions` */
  socketTimeout?: number;
}

export interface CandidateOrder extends Timing {
  url: string;
  /** The sample as a function body. */
  sample: string;
}

export type EventType = "connected" | "started" | "renewed" | "stopped";

const order: CandidateOrder = JSON.parse(process.argv[2] ?? "");
const { url, sample, timeToStop, ttl, socketTimeout = clientOptions.socketTimeout } = order;

/** Unlike `performance.now()`, this clock is the same in every process. */
function report(type: EventType): void {
  console.log(`${type} at ${process.hrtime.bigint()}`);
}

const redis = new Redis(url, { ...clientOptions, socketTimeout });
redis.on("ready", () => report("connected"));
redis.on("error", (error) => console.log(error.message));

const locks = createLocks(ioredis(redis), {
  ttl,
  onEvent({ type, error }) {
    if (type === "renewed") report("renewed");
    if (error) console.log(error.message);
  },
});

/** Never runs out of work, so that a second leader cannot hide in the sample's pauses. */
async function sendPending({ signal }: { signal: AbortSignal }): Promise<void> {
  report("started");
  await once(signal, "abort");

  await sleep(timeToStop);
  report("stopped");
}

const scope = { lead, locks, sendPending, sleep };
await new Function(...Object.keys(scope), `return (async () => {${sample}})()`)(...Object.values(scope));
redis.disconnect();
