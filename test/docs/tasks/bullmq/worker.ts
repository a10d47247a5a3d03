// A candidate that runs a BullMQ worker as docs/tasks/leader.md advises, and reports the start and end of each job.
import { setTimeout as sleep } from "node:timers/promises";
import { type Job, Queue, WaitingError, Worker } from "bullmq";
import type { Lease } from "../../../../src/index.ts";
import { lead } from "../../../../src/leader.ts";
import { locks, order, redis, report } from "../../../support/leaders/candidate.ts";

/** More than a test can finish, so that a second worker would always find a job. */
const BACKLOG = 300;
const START_ERROR = new Error("The worker could not start");

const { hostname: host, port, password } = new URL(order.workUrl);
const connection = { host, port: Number(port), password, socketTimeout: 15_000 };

async function handleOrder(): Promise<void> {
  report("started");
  await sleep(order.timeToStop);
  report("stopped");
}

function logError(error: unknown): void {
  if (error === START_ERROR) report("failed");
  else console.log(error);
}

process.on("SIGTERM", () => locks.close({ grace: "10s" }));

const queue = new Queue("orders", { connection });
await queue.addBulk(Array.from({ length: BACKLOG }, () => ({ name: "order", data: {} })));
await queue.close();

let worker: Worker | undefined;
let hasFailed = false;

function start(lease: Lease): void {
  // The first start of each process fails, so that no job runs unless a process rejoins.
  if (!hasFailed) {
    hasFailed = true;
    throw START_ERROR;
  }

  async function processJob(job: Job, token?: string): Promise<void> {
    if (!lease.signal.aborted) return handleOrder();

    // After an outage, a closing worker can still receive a job.
    await job.moveToWait(token);
    throw new WaitingError();
  }

  worker = new Worker("orders", processJob, { connection });
  worker.on("error", (error) => console.log(error.message));
}

await lead(locks, "orders", { onError: logError }, { start, stop: () => worker?.close() });
redis.disconnect();
