/** The samples of "At most once" in docs/crons.md, on instances whose clocks are wrong, whose timers are late, and that die. */
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Clock, createLocks, isLockError, type Locks, type Transport } from "../../../src/index.ts";
import { seededRandom } from "../../support/random.ts";
import { virtualClock } from "../../support/virtual-clock.ts";
import { blocksOf, read } from "../markdown.ts";

type Recipe = (locks: Locks, sendReport: () => Promise<void>, date: object) => Promise<void>;
const [, first = "", second = ""] = blocksOf({ path: "", text: read("docs/crons.md") }).map(({ code }) => code);
const AsyncFunction = (async () => {}).constructor as new (...parts: string[]) => Recipe;
const recipe = (sample: string) => new AsyncFunction("locks", "sendReport", "Date", sample);
const [ONE_NAME, A_NAME_EACH] = [recipe(first), recipe(second)];
/** The first sample with other options. */
const oneName = (options: string) => recipe(first.replace('minHold: "50s"', options));

const MINUTE = 60_000;
const TICKS = 60;
const once = Array(TICKS).fill(1);
/** By how many milliseconds the clocks of the instances are ahead. */
const WRONG = [0, 7_000, -12_000, 19_000, -25_000];

interface Options {
  ahead?: number[];
  /** How long the work takes, milliseconds. */
  work?: number;
  /** How late a timer is, milliseconds; early if negative. */
  late?(): number;
  /** Whether an instance dies in the middle of its work. It is there again at its next tick. */
  dies?(): boolean;
}

/** How often each tick was run, by the minute that is nearest on the clock of who ran it. */
async function runs(
  recipe: Recipe,
  { ahead = WRONG, work = 1000, late = () => 0, dies = () => false }: Options = {},
): Promise<number[]> {
  const clock = virtualClock();
  const store = memory({ clock });
  const begun = new Map<number, number>();
  let over = false;

  /** A process: one that dies takes its connection with it. */
  function tick(own: Clock): void {
    let dead = false;
    const connection: Transport = {
      set: (...args) => (dead ? new Promise(() => {}) : store.set(...args)),
      eval: (...args) => (dead ? new Promise(() => {}) : store.eval(...args)),
    };
    async function sendReport(): Promise<void> {
      const minute = Math.round(own.now() / MINUTE);
      begun.set(minute, (begun.get(minute) ?? 0) + 1);
      const death = dies();
      await new Promise<void>((done) => void clock.timer(death ? work / 2 : work, done));
      dead = death;
      if (dead) return new Promise(() => {});
    }
    class OwnDate extends Date {
      static override now = own.now;
    }
    recipe(createLocks(connection, { clock: own }), sendReport, OwnDate).catch((error) => {
      if (!isLockError(error)) throw error;
    });
  }
  /** As crontab, node-cron and others do: at the full minute of the machine's own clock. */
  function schedule(own: Clock, minute: number): void {
    clock.timer(minute * MINUTE - own.now() + late(), () => {
      if (over) return;
      schedule(own, minute + 1);
      tick(own);
    });
  }

  // Half-way between two ticks, so that a whole number of them follows on every clock.
  await clock.advance(MINUTE - (clock.now() % MINUTE) + MINUTE / 2);
  for (const by of ahead) {
    const own: Clock = { ...clock, now: () => clock.now() + by };
    schedule(own, Math.ceil(own.now() / MINUTE));
  }
  await clock.advance(TICKS * MINUTE);
  over = true;
  return [...begun.values()];
}

const random = seededRandom(7);
const between = (least: number, most: number) => () => least + Math.floor(random() * (most - least));
const sometimes = () => random() < 0.3;

test("one name for all ticks: each is run once, whatever clocks say, timers do and instances die of", async () => {
  expect(await runs(ONE_NAME)).toEqual(once);
  expect(await runs(ONE_NAME, { ahead: WRONG.slice(0, 4), late: between(0, 5000) })).toEqual(once);
  expect(await runs(ONE_NAME, { dies: () => true })).toEqual(once);
  expect(await runs(oneName('ttl: "10s", minHold: "30s"'), { ahead: [0, 7_000, -12_000], work: 55_000 })).toEqual(once);
});

test("without minHold, or with one that is shorter than the clocks are apart, it is run again", async () => {
  expect(await runs(oneName(""))).toEqual(Array(TICKS).fill(WRONG.length));
  expect(await runs(oneName('minHold: "20s"'))).not.toEqual(once);
});

test("an instance that dies after a renewal may cost the next tick, but not with a name for each", async () => {
  const dying = { ahead: [0, 700, -900], work: 45_000, dies: sometimes };
  const left = await runs(ONE_NAME, dying);
  expect(new Set(left)).toEqual(new Set([1]));
  expect(left.length).toBeLessThan(TICKS);
  expect(await runs(A_NAME_EACH, dying)).toEqual(once);
});

test("a name for each tick: work may run into the next one, and timers may be early or late by half a minute", async () => {
  expect(await runs(A_NAME_EACH, { work: 70_000 })).toEqual(once);
  expect(await runs(A_NAME_EACH, { ahead: [0, 700, -900], late: between(-29_000, 29_000) })).toEqual(once);
});
