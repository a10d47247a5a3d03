import { setImmediate } from "node:timers/promises";
import { database } from "../../../../../adapters/database.ts";
import { SCRIPTS } from "../../../../../src/protocol/all.ts";
import { RECORD_PREFIX } from "../../../../../src/protocol/keys.ts";
import { latch } from "../../../../support/network/fault-plan.ts";
import { outcome } from "../../../../support/outcome.ts";
import type { Run } from "../../../../support/stores/intercept.ts";

const BLOCKER = "occupies the connection";

export const isShared = (text: string): boolean => text.includes("unnest(");

/** The keys of a statement's rows, with the escapes of an array. */
export function keysIn(text: string, [keys]: string[]): string[] {
  if (keys === undefined) return [];
  return isShared(text) ? keys.slice('{"'.length, -'"}'.length).split('","') : [keys];
}

/** Makes a function that resolves to pg's results look like postgres.js with a pool of `max` connections. */
export function asPool(query: Run, max: number): object {
  return {
    options: { max },
    begin() {},
    unsafe: async (text: string, values: string[]) => ((await query(text, values)) as { rows: unknown[] }).rows,
  };
}

export interface BusyClient {
  store: ReturnType<typeof database>;
  /** Calls `start` while the only connection is busy, so that its steps share statements if they can. */
  whileBusy<T>(start: () => Promise<T>[]): Promise<T[]>;
}

export function createBusyClient(query: Run): BusyClient {
  let busy = latch();
  const store = database(
    asPool(async (text, values) => {
      if (values[0] !== BLOCKER) return query(text, values);
      await busy.opened;
      throw new Error("the connection is free again");
    }, 1),
  );

  async function whileBusy<T>(start: () => Promise<T>[]): Promise<T[]> {
    busy = latch();
    const blocker = outcome(store.eval(SCRIPTS.acquire, [BLOCKER, RECORD_PREFIX + BLOCKER], ["token", "1", "1"]));
    await setImmediate();

    const opened = setImmediate().then(busy.open);
    const [results] = await Promise.all([Promise.all(start()), opened, blocker]);
    return results;
  }
  return { store, whileBusy };
}
