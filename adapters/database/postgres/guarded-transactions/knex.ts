import { nextTurn } from "../../../support/timers.ts";
import { rolledBackError } from "./errors.ts";
import type { Reply } from "./loan.ts";

export interface KnexTransaction {
  raw(text: string): PromiseLike<unknown>;
  isCompleted(): boolean;
  /** Never rejects. If the COMMIT fails, the transaction's promise does. */
  commit(value?: unknown): Promise<{ response?: Reply } | undefined>;
  /** With an argument, the transaction's promise rejects with it. */
  rollback(error?: unknown): Promise<unknown>;
}

export interface Knex {
  transaction(work: (tx: KnexTransaction) => unknown): Promise<unknown>;
}

/**
 * Knex settles as soon as `tx.commit()` or `tx.rollback()` has run, whatever the callback does next. It also resolves
 * if the callback rejects without a reason, and if PostgreSQL turns the commit into a rollback.
 */
export async function withKnexTransaction(db: Knex, work: (tx: KnexTransaction) => Promise<unknown>): Promise<unknown> {
  let working: Promise<unknown> | undefined;
  let hasWorkSettled = false;
  let firstCommit: ReturnType<KnexTransaction["commit"]> | undefined;

  function startWork(tx: KnexTransaction): Promise<unknown> {
    const { commit } = tx;
    tx.commit = (value) => {
      const reply = commit(value);
      firstCommit ??= reply;
      return reply;
    };

    working = work(tx);
    return working.finally(() => {
      hasWorkSettled = true;
    });
  }

  // A callback that ends the transaction itself may never settle, or may go on to wait for its caller's lock.
  async function waitBrieflyForWork(): Promise<void> {
    if (!hasWorkSettled) await nextTurn();
  }

  const result = await db.transaction(startWork).finally(waitBrieflyForWork);
  const reply = await firstCommit;

  // After a rollback without an error, only the callback can tell whether the transaction has failed.
  const hasChosenRollback = reply === undefined;
  if (hasWorkSettled || hasChosenRollback) await working;

  if (reply?.response?.command === "ROLLBACK") throw rolledBackError();
  return result;
}

/** Returns a function that gives the argument of the `tx.rollback()` that has ended the transaction, if there is one. */
export function recordRollbackError(tx: KnexTransaction): () => unknown {
  const { rollback } = tx;
  let rollbackError: unknown;

  tx.rollback = (error) => {
    if (!tx.isCompleted()) rollbackError = error;
    return rollback(error);
  };
  return () => rollbackError;
}
