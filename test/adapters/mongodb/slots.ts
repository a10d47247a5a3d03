import { setImmediate } from "node:timers/promises";
import { vi } from "vitest";
import type { MongoDatabase } from "../../../adapters/mongodb.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { latch } from "../../support/network/fault-plan.ts";

/** Resolves to how many commands of a burst the transport hands to the driver before it gets a response. */
export async function countSlots(transport: Transport, db: MongoDatabase): Promise<number> {
  const locks = createLocks(transport);
  await locks.query("warm");

  const { opened: resumed, open: resume } = latch();
  const send = db.command.bind(db);
  using command = vi.spyOn(db, "command").mockImplementation((...args) => resumed.then(() => send(...args)));
  const calls = Array.from({ length: 40 }, (_, index) => locks.query(`${index}`));
  await setImmediate();
  const slots = command.mock.calls.length;

  resume();
  await Promise.allSettled(calls);
  return slots;
}
