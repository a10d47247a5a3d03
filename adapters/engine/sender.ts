import { isUncontended } from "./held-rows.ts";
import { Priority, type Slot } from "./limiter.ts";
import { type Change, ROW_WITHOUT_TABLE, type Row } from "./row.ts";
import type { SharedStatements } from "./shared-statements.ts";
import type { Step } from "./step.ts";
import type { FastPath, FastPaths, Found, Outcome, RowStore, Write } from "./store.ts";

export interface Attempt {
  lock: string;
  steps: Step[];
  /** Set if this is the first attempt of a single step. */
  onlyStep: Step | undefined;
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

  async read({ lock, steps, onlyStep, slot }: Attempt): Promise<Row> {
    await slot.retake();

    const isInspection = steps.every((step) => step.isInspection);
    const run = (each: string) => this.#store.read(each, { isInspection });
    const runTogether = this.#store.readTogether;
    if (!this.#shared || !runTogether || !mayShare(onlyStep)) return run(lock);
    return this.#shared.run({ lock, group: "reads", statements: { run, runTogether }, request: lock, slot });
  }

  async write({ lock, onlyStep, slot }: Attempt, change: Change): Promise<Outcome> {
    await slot.retake();

    const request = { lock, change };
    const run = (each: Write) => this.#store.write(each.lock, each.change);
    const { writeTogether: runTogether, maxWritesTogether: maxRows } = this.#store;
    if (!this.#shared || !runTogether || !mayShare(onlyStep)) return run(request);
    // Other rows can be large, and their writes often conflict.
    if (change.from === ROW_WITHOUT_TABLE || !isUncontended(change.state)) return run(request);

    const group = change.from.version ? "updates" : "inserts";
    return this.#shared.run({ lock, group, statements: { run, runTogether, maxRows }, request, slot });
  }
}

/** A renewal must not wait behind a burst, and an inspection may be served by a replica. */
const mayShare = (step: Step | undefined): boolean =>
  !!step && step.priority !== Priority.renewal && !step.isInspection;
