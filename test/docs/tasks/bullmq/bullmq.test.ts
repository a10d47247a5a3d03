import { setTimeout as sleep } from "node:timers/promises";
import { createPostgresBackend, createRedisBackend, DelayedError, Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks } from "../../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../../support/docs/samples.ts";
import { terminateLeader } from "../../../support/leaders/election.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { finishJobs, startWorkers } from "./election.ts";

/** BullMQ's options and backend factory, whose types depend on each other. */
type QueueBackend = [options: never, factory: never];

const QUEUE_BACKENDS = {
  Redis: async (port: number) => [{ connection: { host: "127.0.0.1", port } }, createRedisBackend],
  async PostgreSQL() {
    const server = await startPostgres();
    onTestFinished(() => server.stop());
    return [{ connection: { connectionString: server.url, migrate: true } }, createPostgresBackend];
  },
};

/** Runs the worker of docs/tasks/queues.md until it has ended one job for each entry of `customers`. */
async function processInvoices(backendName: keyof typeof QUEUE_BACKENDS, customers: number[]) {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const redis = new Redis(server.url, clientOptions);
  onTestFinished(() => redis.disconnect());
  await using locks = createLocks(ioredis(redis));

  const [options, factory] = (await QUEUE_BACKENDS[backendName](server.port)) as QueueBackend;
  const queue = new Queue("invoices", options, factory);
  onTestFinished(() => queue.close());
  await queue.addBulk(customers.map((customer, invoice) => ({ name: "charge", data: { invoice, customer } })));

  const outcome = { keys: [] as string[], failures: [] as string[], overlaps: 0, starts: 0 };
  const busyCustomers = new Set<unknown>();
  async function charge({ invoice, idempotencyKey }: { invoice: number; idempotencyKey: string }): Promise<void> {
    if (busyCustomers.has(customers[invoice])) outcome.overlaps++;
    busyCustomers.add(customers[invoice]);
    await sleep(20);
    busyCustomers.delete(customers[invoice]);
    outcome.keys.push(idempotencyKey);
  }

  class LocalWorker extends Worker {
    constructor(name: string, processJob: never, own: object) {
      super(name, processJob, Object.assign(own, options), factory);
      this.on("active", () => outcome.starts++);
      this.on("failed", (_job, error) => outcome.failures.push(error.message));
    }
  }
  const scope = { DelayedError, Worker: LocalWorker, locks, charge };
  const program = `${sampleBody("invoice-worker.ts")}return worker;`;
  const worker: Worker = await new AsyncFunction(...Object.keys(scope), program)(...Object.values(scope));
  onTestFinished(() => worker.close());

  await expect.poll(() => outcome.keys.length + outcome.failures.length).toBe(customers.length);
  await worker.close();
  return outcome;
}

test("the BullMQ worker in docs/tasks/queues.md runs twenty jobs, one at a time for each of two customers", async () => {
  const customers = Array.from({ length: 20 }, (_, invoice) => invoice % 2);

  const { keys, failures, overlaps } = await processInvoices("Redis", customers);

  expect({ failures, overlaps }).toEqual({ failures: [], overlaps: 0 });
  expect(new Set(keys)).toEqual(new Set(customers.map((_, invoice) => `charge:${invoice}`)));
});

test.for(["Redis", "PostgreSQL"] as const)(
  "on %s, a customer's delayed jobs do not return together",
  async (backend) => {
    const { failures, starts } = await processInvoices(backend, Array(20).fill(7));

    expect(failures).toEqual([]);
    // If only one job of each round got the lock, they would start 20 + 19 + … + 1 = 210 times.
    expect(starts).toBeLessThan(130);
  },
);

test("three BullMQ workers run one job at a time through a failing start and SIGTERM", async () => {
  const election = await startWorkers({ ttl: 6000, timeToStop: 600 });

  await terminateLeader(election);
  await finishJobs(election, 1);

  expect(election.count("failed"), "a new leader did not report its failed start").toBeGreaterThan(1);
});
