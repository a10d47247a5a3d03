import { LockOptionsError } from "../../../../src/api/errors.ts";
import { nextTurn } from "../../../support/timers.ts";
import type { RunSql, TransactionBody } from "./body.ts";

interface Prisma7Transaction {
  $executeRawUnsafe(text: string): PromiseLike<unknown>;
}

export interface Prisma7 {
  $transaction(work: (tx: Prisma7Transaction) => unknown, options: { timeout: number }): Promise<unknown>;
  /** Private to Prisma. */
  _engineConfig?: { accelerateUrl?: string };
}

/**
 * The largest delay of a timer. Prisma's own timeout would roll back during a nested write, whose other statements
 * would then commit unguarded. The guard already ends a transaction that stalls.
 */
const LONGEST_TIMEOUT = 2 ** 31 - 1;

const ABORT_TRANSACTION = "DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$";

export async function runInPrisma7(db: Prisma7, work: TransactionBody): Promise<unknown> {
  // A remote engine may silently shorten the timeout.
  if (db._engineConfig?.accelerateUrl) {
    throw new LockOptionsError(
      'transaction() does not support a Prisma client with "accelerateUrl", because its timeout can end a transaction in the middle of a write. Pass a Prisma client that connects directly, with @prisma/adapter-pg.',
    );
  }

  return db.$transaction((tx) => runOrAbort(tx, work), { timeout: LONGEST_TIMEOUT });
}

/**
 * One Prisma operation can be many statements, and those that follow the rollback would run unguarded and commit. So
 * before the rollback, this makes PostgreSQL reject the next statement of every operation that is still running.
 * That also rejects a statement that an extension runs after the callback has thrown, whose error then replaces the
 * callback's.
 *
 * Operations that outlive a successful callback are not stopped, because that would break wrappers of `$transaction`.
 */
async function runOrAbort(tx: Prisma7Transaction, work: TransactionBody): Promise<unknown> {
  // Prisma batches the operations of one tick, and resolves those behind a failed one with `undefined`.
  const run: RunSql = async (text) => {
    const count = await tx.$executeRawUnsafe(text);
    if (count === undefined) await tx.$executeRawUnsafe(text);
  };

  async function abortTransaction(): Promise<void> {
    // Stays out of the batch of the callback's operations.
    await nextTurn();
    await run(ABORT_TRANSACTION).then(undefined, () => {});
  }

  try {
    return await work(tx, run, { keepsCallbackError: true });
  } catch (error) {
    await abortTransaction();
    // The connection runs statements in order, so the running operations have failed once this one has.
    await abortTransaction();
    throw error;
  }
}
