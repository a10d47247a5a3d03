/**
 * A process that repeatedly triggers a run. Arguments: the Redis URL, the key prefix, "messages" or "polling", and the
 * number of triggers. Starts on the first line of input, and prints a line for each trigger, each run and each finished
 * call. A line has the event and the start times of the call and its run, in milliseconds on a clock that all processes
 * on this machine share.
 */
import { once } from "node:events";
import { writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { ioredis } from "../../adapters/ioredis.ts";
import { createLocks, isLockError } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";

const [url = "", prefix = "", how = "", count = ""] = process.argv.slice(2);
const redis = new Redis(url);
const wakeups = how === "messages";
const locks = createLocks(ioredis(redis, { wakeups }), { prefix, ttl: "1s", wait: "60s" });
const options = { keep: "10s", fresh: true, share: wakeups } as const;
// Use the machine's monotonic clock, because the wall clock can be adjusted during the test.
const now = () => Number(process.hrtime.bigint()) / 1e6;
// Write synchronously, because this process can be killed at any moment.
const say = (...line: unknown[]) => writeSync(1, `${line.join(" ")}\n`);

async function run(): Promise<number> {
  const began = now();
  say("run", began);
  await sleep(100);
  say("ran", began, now());
  return began;
}

async function trigger(): Promise<void> {
  const called = now();
  say("call", called);
  await singleFlight(locks, "sync", options, run).then(
    (began) => say("done", called, began, now()),
    // On a busy machine a run can lose its lease. Its caller still gets the result, attached to the error.
    (error) => (isLockError(error, "LOST") ? say("done", called, error.result, now()) : say("failed", error)),
  );
}

await redis.ping();
say("ready");
await once(process.stdin, "data");
process.stdin.pause();
const calls: Promise<void>[] = [];
for (let left = Number(count); left > 0; left--) {
  calls.push(trigger());
  await sleep(Math.random() * 100);
}
await Promise.all(calls);
redis.disconnect();
