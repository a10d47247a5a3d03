import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import type { Lease, Locks } from "../../../src/index.ts";
import { namesOf } from "./shared-writes.ts";

/** Enough to share statements. With more, the conflicts would overload a replica set on a busy machine. */
const NAMES = namesOf(16);

/** Few enough for a version that shares no statement, even on a busy machine. */
const FEW_NAMES = NAMES.filter((_, index) => index % 4 === 0);

/** The errors of an outage. Any other, such as a lost lock, is a fault. */
const EXPECTED_CODES: readonly unknown[] = ["BACKEND", "TIMEOUT"];

interface Contenders {
  /** Each of these competes for every lock. */
  bursting: Locks[];
  /** A client of the last release, which competes for some of them. */
  released: Locks;
}

/** Keeps several clients competing for the same locks while a server fails. */
export async function expectExclusionDuring(
  { bursting, released }: Contenders,
  failure: () => Promise<unknown>,
): Promise<void> {
  const clients = [...bursting.map((locks) => ({ locks, names: NAMES })), { locks: released, names: FEW_NAMES }];
  const faults: string[] = [];
  const holders = new Set<string>();
  const lastFences = new Map<string, number>();
  const turns = new Map<Locks, number>();
  let isOver = false;

  async function hold({ name, fence }: Lease): Promise<void> {
    if (holders.has(name)) faults.push(`${name} has two holders`);
    if (fence <= (lastFences.get(name) ?? 0)) faults.push(`the fencing token of ${name} has not grown`);
    lastFences.set(name, fence);

    holders.add(name);
    await sleep(20);
    holders.delete(name);
  }

  async function compete(locks: Locks, name: string): Promise<void> {
    while (!isOver) {
      const began = performance.now();
      try {
        await locks.request(name, { ttl: "5m", wait: "10s" }, hold);
        turns.set(locks, (turns.get(locks) ?? 0) + 1);
      } catch (error) {
        if (!EXPECTED_CODES.includes(Object(error).code)) faults.push(`${error}`);
      }
      // Leaves the lock to the others, however slow the server is.
      await sleep(Math.min(performance.now() - began, 1000));
    }
  }

  async function waitForTurns(): Promise<void> {
    turns.clear();
    const fewestRounds = () => Math.min(...clients.map(({ locks, names }) => (turns.get(locks) ?? 0) / names.length));
    await expect.poll(fewestRounds, { timeout: 100_000 }).toBeGreaterThan(1);
  }

  const loops = clients.flatMap(({ locks, names }) => names.map((name) => compete(locks, name)));
  async function stop(): Promise<void> {
    isOver = true;
    await Promise.all(loops);
  }
  onTestFinished(stop);

  await waitForTurns();
  await failure();
  await waitForTurns();
  await stop();
  expect(faults).toEqual([]);
}
