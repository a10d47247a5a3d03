// A seeded search for an alert that ends although no run has finished.
import { expect, test } from "vitest";
import { isOverdue, runScheduled } from "../../src/cron.ts";
import { seededRandom } from "../support/random/random.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { Fleet } from "./fleet.ts";
import { FAILURE, type Job, MINUTE, MONDAY } from "./support.ts";

const SEEDS_PER_TEST = 10;
const CRONS = ["*/3 * * * *", "*/15 * * * *", "0 * * * *", "0,10 * * * *", "0 */2 * * *"];

/** Checks a job every minute for five hours, and resolves to how many of its alerts have ended. */
async function watchJob(seed: number): Promise<number> {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const schedule = { cron: pick(CRONS) };
  const lockOptions = { ttl: "5m", maxHold: "2h" };
  const fleet = new Fleet({ ...schedule, ...lockOptions, repeatable: random() < 0.5 });

  let finishes = 0;
  const job: Job = async (lease) => {
    await fleet.workFor(pick([0.1, 2, 8, 25]) * MINUTE)(lease);
    if (random() < 0.7) throw FAILURE;
    finishes++;
  };
  function runByHand(minute: number): void {
    const options = { ...lockOptions, at: new Date(MONDAY + minute * MINUTE), repeatable: random() < 0.7 };
    runScheduled(fleet.rival, "x", options, job).catch(() => {});
  }

  await runScheduled(fleet.rival, "x", schedule, () => {});
  let instance = fleet.add(job);
  const mishaps: ((minute: number) => unknown)[] = [
    (minute) => runByHand(minute),
    (minute) => runByHand(minute - (minute % 15)),
    () => runByHand(fleet.starts.at(-1) ?? 0),
    () => fleet.rival.request("x", lockOptions, fleet.workFor(10 * MINUTE) as () => unknown).catch(() => {}),
    () => fleet.rival.forceRelease("x"),
    () => {
      instance.network.treat = () => BLACK_HOLE;
      void instance.locks.close();
    },
    () => {
      void instance.locks.close();
      instance = fleet.add(job);
    },
  ];

  let endedAlerts = 0;
  let before = { isOverdue: false, finishes };
  for (let minute = 1; minute < 300; minute++) {
    await fleet.advanceTo(minute * MINUTE);
    const current = { isOverdue: await isOverdue(fleet.rival, "x", schedule), finishes };
    if (before.isOverdue && !current.isOverdue) {
      expect(finishes, `seed ${seed}, minute ${minute}`).toBeGreaterThan(before.finishes);
      endedAlerts++;
    }

    before = current;
    if (random() < 0.08) pick(mishaps)(minute);
  }

  await fleet.clock.runUntilSettled(Promise.all([fleet.rival.close(), instance.locks.close()]));
  return endedAlerts;
}

test.for([0, 10, 20, 30, 40, 50])("an alert only ends with a finish, from seed %i", async (first) => {
  let endedAlerts = 0;
  for (let seed = first; seed < first + SEEDS_PER_TEST; seed++) endedAlerts += await watchJob(seed);

  expect(endedAlerts).toBeGreaterThan(0);
});
