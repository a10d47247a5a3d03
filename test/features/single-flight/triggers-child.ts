/**
 * A process in which something triggers a run, again and again. Takes the address of Redis, the prefix, "messages" or
 * "polling", and how many triggers. Begins at a line, and prints a line for each trigger, for each run, and for the end of each
 * call: what, and the moments when the call and its run began, in milliseconds that all processes on this machine share.
 */
import { once } from "node:events";
import { writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";

const [url = "", prefix = "", how = "", count = ""] = process.argv.slice(2);
const redis = new Redis(url);
const wakeups = how === "messages";
const locks = createLocks(ioredis(redis, { wakeups }), { prefix, ttl: "1s", wait: "60s" });
const options = { keep: "10s", fresh: true, share: wakeups } as const;
// Wall clocks may be set meanwhile; this one is the machine's own.
const now = () => Number(process.hrtime.bigint()) / 1e6;
// At once: this process may be killed at any moment.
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
    // On a machine that is busy with something else a run may lose its lease. Its caller has the result all the same.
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
