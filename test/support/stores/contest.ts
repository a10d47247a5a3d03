import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import type { Lease, Locks } from "../../../src/index.ts";
import { namesOf } from "./shared-writes.ts";

/** Enough to fill shared statements. */
const NAMES = namesOf(40);

/** The errors of an outage. Any other, such as a lost lock, is a fault. */
const EXPECTED_CODES: readonly unknown[] = ["BACKEND", "TIMEOUT"];

/** Keeps several clients, which may be of different versions, competing for the same locks while a server fails. */
export async function expectExclusionDuring(clients: Locks[], failure: () => Promise<unknown>): Promise<void> {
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
      try {
        await locks.request(name, { ttl: "5m", wait: "10s" }, hold);
        turns.set(locks, (turns.get(locks) ?? 0) + 1);
      } catch (error) {
        if (!EXPECTED_CODES.includes(Object(error).code)) faults.push(`${error}`);
      }
      await sleep(100);
    }
  }

  async function waitForTurns(): Promise<void> {
    turns.clear();
    const fewestTurns = () => Math.min(...clients.map((locks) => turns.get(locks) ?? 0));
    await expect.poll(fewestTurns, { timeout: 100_000 }).toBeGreaterThan(2 * NAMES.length);
  }

  const loops = clients.flatMap((locks) => NAMES.map((name) => compete(locks, name)));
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
