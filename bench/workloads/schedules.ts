import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Redis } from "ioredis";
import type * as IoredisModule from "../../adapters/ioredis.ts";
import type * as CronModule from "../../src/cron.ts";
import type * as CoreModule from "../../src/index.ts";
import { built } from "../support/built.ts";
import type { Suite } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { withRedis } from "./redis.ts";

const TITLE = "Many schedules in one process";
const TIME_ZONES = ["UTC", "Europe/Berlin"];

/** How long before the due time the schedules are created, for each of them and in addition, in milliseconds. */
const LEAD_PER_SCHEDULE = 1;
const MIN_LEAD = 3000;

function measureHeap(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return process.memoryUsage().heapUsed;
}

function cpuSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}

/** Returns an expression that is due every day at this time. */
function dailyAt(time: number, timeZone: string): string {
  const { second, minute, hour } = Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(timeZone);
  return `${second} ${minute} ${hour} * * *`;
}

/** Creates the schedules, lets each of them run once, and returns a row. */
async function measureSchedules(url: string, count: number, timeZone: string): Promise<string[]> {
  const { createLocks } = await built<typeof CoreModule>("index");
  const { schedule } = await built<typeof CronModule>("cron");
  const { clientOptions, ioredis } = await built<typeof IoredisModule>("ioredis");
  const redis = new Redis(url, clientOptions);
  const locks = createLocks(ioredis(redis), { prefix: `${count} ${timeZone}:` });

  const started = Promise.withResolvers<void>();
  let runs = 0;
  const job = () => ++runs === count && started.resolve();
  const dueAt = Math.ceil((Date.now() + MIN_LEAD + count * LEAD_PER_SCHEDULE) / 1000) * 1000;
  const options = { cron: dailyAt(dueAt, timeZone), timeZone, onError: started.reject };

  try {
    const heapBefore = measureHeap();
    const creation = process.cpuUsage();
    for (let index = 0; index < count; index++) void schedule(locks, `job ${index}`, options, job);
    if (Date.now() >= dueAt) throw new Error("the schedules were due before all of them had been created");
    await sleep(0);
    const creationCpu = cpuSince(creation);
    const heap = measureHeap() - heapBefore;

    const running = process.cpuUsage();
    await started.promise;
    const lastStart = Date.now() - dueAt;
    await locks.close({ grace: "1m" });
    return [
      `holdfast, ${count} in ${timeZone}`,
      ...[creationCpu, heap / 1e6, lastStart, cpuSince(running)].map(number),
    ];
  } finally {
    await locks.close();
    redis.disconnect();
  }
}

export const schedulesSuite: Suite = {
  name: "schedules",
  summary: "the CPU time and memory of 1,000 and 10,000 schedules that are due together",
  packages: ["ioredis"],
  run: (context) =>
    withRedis(async function* ({ url }) {
      if (!TITLE.includes(context.only)) return;

      const cases = (context.quick ? [10] : [1000, 10_000]).flatMap((count) => {
        return TIME_ZONES.map((timeZone) => ({ count, timeZone }));
      });
      const rows: string[][] = [];
      for (const { count, timeZone } of cases) {
        context.progress(TITLE, rows.length / cases.length);
        rows.push(await measureSchedules(url, count, timeZone));
      }

      yield {
        title: TITLE,
        notes: ["Over ioredis, with a local Redis. All jobs are empty, and have their first run in the same second."],
        head: ["schedules", "CPU ms to create", "MB of heap", "ms until the last start", "CPU ms to run"],
        rows,
        failures: [],
      };
    }),
};
