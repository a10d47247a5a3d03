// A seeded search over a service's life: edits, rollbacks, downtime, crashes and failing jobs, in virtual time. The oracle
// knows which schedule was in force, and lists its due times without the parser. Times are in minutes after a Monday began.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { type ScheduledLease, schedule } from "../../src/cron.ts";
import { createLocks, isLockError } from "../../src/index.ts";
import { virtualClock } from "../../src/testing.ts";
import { fuzz } from "../support/random/fuzz.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { BLACK_HOLE, wire } from "../support/virtual/wire.ts";
import { FAILURE, MINUTE, MONDAY, startClockAt } from "./support.ts";

/** The expressions of one version of the job, and the hours of the week at which they are due. */
interface Timetable {
  crons: string[];
  isDue(hour: number): boolean;
}

const TIMETABLES: Timetable[] = [
  { crons: ["0 8 * * *"], isDue: (hour) => hour % 24 === 8 },
  { crons: ["0 9 * * *"], isDue: (hour) => hour % 24 === 9 },
  { crons: ["0 */6 * * *"], isDue: (hour) => hour % 6 === 0 },
  { crons: ["0 7 * * MON,WED"], isDue: (hour) => hour % 168 === 7 || hour % 168 === 55 },
  { crons: ["0 8 * * *", "0 20 * * *"], isDue: (hour) => hour % 12 === 8 },
];

const JOB_DURATION = 2;
/** A quarter of the shortest interval. */
const SHORTEST_CAP = 90;
/** Long enough for a new process to outlast a crashed holder, and to run a job with two expressions. */
const SETTLING_TIME = 10;

/** Often just after the full hour, where a job is running or a new process may still make up for it. */
const minuteOfHour = fc.constantFrom(1, 3, 4, 7, 30, 55);
const deployment = fc.record({
  /** Without one, the deployment keeps the previous schedule. */
  timetable: fc.option(fc.constantFrom(...TIMETABLES), { freq: 2 }),
  instances: fc.integer({ min: 1, max: 2 }),
  fails: fc.constantFrom(false, false, true),
  downtime: fc.option(fc.record({ hours: fc.integer({ min: 1, max: 26 }), minute: minuteOfHour }), { freq: 2 }),
  uptime: fc.record({ hours: fc.integer({ min: 2, max: 26 }), minute: minuteOfHour }),
  crashes: fc.boolean(),
});
const life = fc.record({ repeatable: fc.boolean(), deployments: fc.array(deployment, { minLength: 3, maxLength: 6 }) });
type Life = typeof life extends fc.Arbitrary<infer Value> ? Value : never;

/** The time for which one deployment was up. Its schedule stays in force until the next one begins. */
interface Span {
  from: number;
  to: number;
  timetable: Timetable;
  fails: boolean;
  reportsMiss: boolean;
}

interface Start {
  at: number;
  startedAt: number;
  span: Span;
  isFinished: boolean;
}

async function simulate({ repeatable, deployments }: Life): Promise<{ spans: Span[]; starts: Start[] }> {
  const clock = virtualClock();
  const advanceTo = startClockAt(clock);
  const store = memory({ clock });
  const spans: Span[] = [];
  const starts: Start[] = [];
  const now = () => (clock.now() - MONDAY) / MINUTE;
  const timeAfter = ({ hours, minute }: { hours: number; minute: number }) =>
    (Math.floor(now() / 60) + hours) * 60 + minute;

  function startInstance(span: Span): (how: { crashes: boolean }) => Promise<void> {
    const network = wire(store, clock);
    const locks = createLocks(network, { clock, ttl: "2m", onEvent() {} });

    async function job({ at, signal }: ScheduledLease): Promise<void> {
      const start = { at: (+at - MONDAY) / MINUTE, startedAt: now(), span, isFinished: false };
      starts.push(start);
      if (span.fails) throw FAILURE;
      await sleep(clock, JOB_DURATION * MINUTE - 1000);
      start.isFinished = !signal.aborted;
    }
    function onError(error: unknown): void {
      span.reportsMiss ||= isLockError(error, "TIMEOUT");
    }

    for (const cron of span.timetable.crons) void schedule(locks, "x", { cron, repeatable, onError }, job);
    return ({ crashes }) => {
      if (crashes) network.treat = () => BLACK_HOLE;
      return locks.close();
    };
  }

  const closed: Promise<void>[] = [];
  await advanceTo(30 * MINUTE);
  for (const { timetable, instances, fails, downtime, uptime, crashes } of deployments) {
    if (downtime) await advanceTo(timeAfter(downtime) * MINUTE);
    const inForce = timetable ?? spans.at(-1)?.timetable ?? TIMETABLES[0]!;
    const span = { from: now(), to: timeAfter(uptime), timetable: inForce, fails, reportsMiss: false };
    spans.push(span);

    const stops = Array.from({ length: instances }, () => startInstance(span));
    await advanceTo(span.to * MINUTE);
    closed.push(...stops.map((stop) => stop({ crashes })));
  }
  await clock.runUntilSettled(Promise.all(closed));
  return { spans, starts };
}

/** The due times after one time, up to another. */
function listDueTimes({ isDue }: Timetable, after: number, until: number): number[] {
  const first = Math.floor(after / 60) + 1;
  const hours = Array.from({ length: Math.floor(until / 60) - first + 1 }, (_, index) => first + index);
  return hours.filter(isDue).map((hour) => hour * 60);
}

/** The due times of a new deployment that had passed, and that the job's last schedule had reached without a run. */
function listMisses({ from, timetable }: Span, starts: Start[]): number[] {
  const last = starts.findLast(({ startedAt }) => startedAt < from);
  if (!last) return [];

  const [firstMiss = Infinity] = listDueTimes(last.span.timetable, Math.max(last.at, last.span.from), from);
  return listDueTimes(timetable, last.at, from).filter((time) => time >= firstMiss);
}

function checkStart(start: Start, starts: Start[], repeatable: boolean): void {
  const { at, startedAt, span } = start;
  const earlier = starts.slice(0, starts.indexOf(start));
  const tries = earlier.filter((other) => other.at === at);
  expect(
    earlier.filter((other) => other.at > at),
    "it starts after a later run",
  ).toEqual([]);

  if (tries.length > 0) {
    const pause = Math.min((10 / 60) * 3 ** (tries.length - 1), tries.length < 12 ? 60 : SHORTEST_CAP);
    expect(repeatable && !tries.some(({ isFinished }) => isFinished), "it may be repeated").toBe(true);
    expect(startedAt - tries.at(-1)!.startedAt, "its pause").toBeGreaterThan(pause - 0.001);
  } else if (at > span.from) {
    expect(span.timetable.isDue(at / 60), "it is due").toBe(true);
  } else {
    expect(listMisses(span, starts), "it was missed").toContain(at);
    expect(repeatable || span.from - at <= 5, "it is in time").toBe(true);
  }
}

function checkSpan(span: Span, starts: Start[], repeatable: boolean): void {
  const own = starts.filter((start) => start.span === span);
  const times = own.map(({ at }) => at);
  for (const time of listDueTimes(span.timetable, span.from, span.to)) expect(times, "a due time").toContain(time);

  const miss = listMisses(span, starts).at(-1);
  if (miss === undefined) expect(span.reportsMiss, "a report without a miss").toBe(false);
  else if (repeatable || span.from - miss <= 5) expect(times, "the missed run").toContain(miss);
  else expect(span.reportsMiss, "the report of a miss").toBe(true);

  // A deployment that works finishes the unfinished run of its first period within an hour.
  const last = starts.findLast(({ startedAt }) => startedAt < span.from);
  if (!repeatable || span.fails || !last || last.isFinished) return;
  const fixedBy = span.from + 60 + SETTLING_TIME;
  if (fixedBy > span.to || listDueTimes(span.timetable, last.at, fixedBy).length > 0) return;
  if (starts.filter(({ at }) => at === last.at).length >= 12) return;
  expect(own[0], "the repeat").toMatchObject({ at: last.at, isFinished: true });
}

test("a job runs when its schedule says so, through edits, rollbacks, downtime, crashes and failures", async () => {
  await fuzz(400, life, async (chosen) => {
    const { spans, starts } = await simulate(chosen);

    for (const start of starts) checkStart(start, starts, chosen.repeatable);
    for (const span of spans) checkSpan(span, starts, chosen.repeatable);
  });
});
