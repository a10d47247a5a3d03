import { QUEUE_PREFIX } from "../../src/protocol/keys.ts";
import { Priority, type Slot } from "./limiter.ts";
import { type Change, ROW_WITHOUT_TABLE, type Row } from "./row.ts";
import type { SharedStatements } from "./shared-statements.ts";
import type { Step } from "./step.ts";
import type { FastPath, FastPaths, Found, Outcome, RowStore, Write } from "./store.ts";

/** In characters. Longer entries, such as large results, would make a shared write slow for all its steps. */
const MAX_SHARED_ENTRY = 1000;

/** The result of a step whose row a shared read has left out, usually because it is large. */
export const LEFT_OUT = "left out";
export type LeftOut = typeof LEFT_OUT;

export interface Attempt {
  lock: string;
  steps: Step[];
  /** Set if this is the first attempt of a single step. */
  onlyStep: Step | undefined;
  wasLeftOut: boolean;
  /** It may be given up while the attempt waits for a shared statement. */
  slot: Slot;
}

/** Sends the statements of attempts, and decides which may be shared. See "Shared statements" in row-stores.md. */
export class Sender {
  readonly #store: RowStore;
  readonly #shared: SharedStatements | undefined;

  /** Without `shared`, every statement goes alone. */
  constructor(store: RowStore, shared: SharedStatements | undefined) {
    this.#store = store;
    this.#shared = shared;
  }

  runFastPath({ lock, slot }: Attempt, path: FastPath): Promise<Found> {
    const statements = this.#store.fastPaths as FastPaths;
    if (!this.#shared || !path.group) return statements.run(path);
    return this.#shared.run({ lock, group: path.group, statements, request: path, slot });
  }

  async read({ lock, steps, onlyStep, wasLeftOut, slot }: Attempt): Promise<Row | LeftOut> {
    await slot.retake();

    const isInspection = steps.every((step) => step.isInspection);
    const run = (each: string) => this.#store.read(each, { isInspection });
    const { readTogether } = this.#store;
    if (!this.#shared || !readTogether || !mayShare(onlyStep) || wasLeftOut) return run(lock);

    const runTogether = async (locks: string[]) => (await readTogether(locks))?.map((row) => row ?? LEFT_OUT);
    return this.#shared.run({ lock, group: "reads", statements: { run, runTogether }, request: lock, slot });
  }

  async write({ lock, onlyStep, slot }: Attempt, change: Change): Promise<Outcome> {
    await slot.retake();

    const request = { lock, change };
    const run = (each: Write) => this.#store.write(each.lock, each.change);
    const { writeTogether: runTogether, maxWritesTogether: maxRows } = this.#store;
    if (!this.#shared || !runTogether || !mayShare(onlyStep)) return run(request);
    if (!mayShareChange(change)) return run(request);

    const group = change.from.version ? "updates" : "inserts";
    return this.#shared.run({ lock, group, statements: { run, runTogether, maxRows }, request, slot });
  }
}

/** A renewal must not wait behind a burst, and an inspection may be served by a replica. */
const mayShare = (step: Step | undefined): boolean =>
  !!step && step.priority !== Priority.renewal && !step.isInspection;

/** The writes to a row with a queue often conflict, and in MySQL and SQLite, one conflict rejects the whole statement. */
function mayShareChange({ from, state }: Change): boolean {
  if (from === ROW_WITHOUT_TABLE || QUEUE_PREFIX in state) return false;
  return Object.values(state).every(([value]) => value.length <= MAX_SHARED_ENTRY);
}
