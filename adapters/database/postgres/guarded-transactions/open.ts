// How each client opens a transaction.

import { LockOptionsError } from "../../../../src/api/errors.ts";
import { nextTurn } from "../../../support/timers.ts";
import { createMethodCheck, isPrisma8 } from "../../query.ts";
import { type Knex, recordRollbackError, withKnexTransaction } from "./knex.ts";
import { type BoundKysely, toCompiledQuery, withKyselyConnection } from "./kysely.ts";
import { type PgConnection, type PgPool, withPooledConnection } from "./pg.ts";
import { confineToTransaction } from "./postgres-js.ts";

/** What this client passes to the callback of a transaction. */
export type TransactionOf<Db> = Db extends {
  $transaction(work: (tx: infer Prisma) => never, ...more: never[]): unknown;
}
  ? Prisma
  : Db extends { begin(options: string, work: (tx: infer PostgresJs) => never): unknown }
    ? PostgresJs
    : Db extends { selectFrom: unknown; transaction(): { execute(work: (tx: infer Kysely) => never): unknown } }
      ? Kysely
      : Db extends { transaction(work: (tx: infer DrizzleOrKnex) => never, ...more: never[]): unknown }
        ? DrizzleOrKnex
        : Db extends { connect(work: (error: never, client: infer Pg, done: never) => void): unknown }
          ? NonNullable<Pg>
          : never;

/** Runs SQL on the transaction's connection. */
export type RunSql = (text: string) => PromiseLike<unknown>;

/** The ways in which clients differ at the end of a transaction. */
export interface ClientTraits {
  /** Whether the callback has ended the transaction through a method of its client. */
  hasEnded?(): boolean;
  /** The error that the callback has passed to its client's rollback, if any. */
  getRollbackError?(): unknown;
  /** Set if the client rethrows the callback's error even after a failed rollback, or one that the application derives. */
  keepsCallbackError?: true;
  /** Set if the client's users expect a callback that returns no promise to keep its transaction open. */
  needsPromise?: true;
}

/** Runs inside a transaction. */
type TransactionBody = (tx: unknown, run: RunSql, traits?: ClientTraits) => Promise<unknown>;

type ExecuteStatement = (statement: unknown) => PromiseLike<unknown>;
type Tx = Record<"$executeRawUnsafe" | "unsafe" | "executeQuery" | "execute", ExecuteStatement> & {
  session?: { client?: unknown };
  rollback?(): unknown;
};
type BeginTransaction = (work?: (tx: Tx) => unknown) => Promise<unknown> & { execute: BeginTransaction };

/** The members of all supported clients. Each client has only some of them. */
interface AnyClient extends PgPool, Record<"$transaction" | "begin" | "transaction", BeginTransaction> {
  connection(): { execute(work: (bound: AnyClient & BoundKysely) => unknown): Promise<unknown> };
  isTransaction?: boolean;
  session?: { client: PgPool };
}

const ABORT_TRANSACTION = "DO $$ BEGIN RAISE 'The guarded transaction has failed, and is being rolled back'; END $$";

/** Returns a function that opens a transaction with this client. */
export function createTransactionOpener(given: object): (work: TransactionBody) => Promise<unknown> {
  const db = given as AnyClient;
  const has = createMethodCheck(given);
  if (db?.isTransaction || has("rollback") || (has("$transaction") && !has("$connect"))) {
    throw new LockOptionsError(
      "transaction() opens its own transaction. In an existing one, run store.guard(lease) first.",
    );
  }
  if (isPrisma8(given)) {
    throw new LockOptionsError(
      "transaction() supports Prisma 7, but not Prisma 8. Execute store.guard(lease) in your own transaction, as shown in holdfast's docs/guarded-transactions.md.",
    );
  }

  if (has("$transaction")) return (work) => db.$transaction((tx) => runInPrisma(tx, work));
  if (has("begin", "unsafe")) return (work) => db.begin((tx) => runInPostgresJs(tx, work));
  if (has("transaction", "selectFrom")) return (work) => db.connection().execute((bound) => runInKysely(bound, work));
  if (has("transaction", "raw")) return (work) => runInKnex(given as Knex, work);
  if (has("transaction", "execute", "select") && !has("batch")) return (work) => runInDrizzle(db, work);
  if (has("connect", "Client")) return (work) => withPooledConnection(db, (tx) => runInPg(tx, work));
  throw new LockOptionsError(
    "transaction() expects a pg pool, postgres.js, Drizzle, Kysely, Knex or Prisma 7. In any other transaction or batch, run store.guard(lease) first.",
  );
}

/**
 * One Prisma operation can be many statements, and those that follow the rollback would run unguarded and commit. So
 * before the rollback, this makes PostgreSQL reject the next statement of every operation that is still running.
 */
async function runInPrisma(tx: Tx, work: TransactionBody): Promise<unknown> {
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

async function runInPostgresJs(tx: Tx, work: TransactionBody): Promise<unknown> {
  await confineToTransaction(tx);

  const { rollback } = tx;
  let hasEnded = false;
  if (rollback) {
    tx.rollback = () => {
      hasEnded = true;
      return rollback();
    };
  }

  return work(tx, (text) => tx.unsafe(text), { hasEnded: () => hasEnded });
}

function runInKysely(bound: AnyClient & BoundKysely, work: TransactionBody): Promise<unknown> {
  return withKyselyConnection(bound, () =>
    bound.transaction().execute((tx) => work(tx, (text) => tx.executeQuery(toCompiledQuery(text)))),
  );
}

function runInKnex(db: Knex, work: TransactionBody): Promise<unknown> {
  return withKnexTransaction(db, (tx) => {
    const run: RunSql = (text) => tx.raw(text);
    return work(tx, run, {
      hasEnded: () => tx.isCompleted(),
      getRollbackError: recordRollbackError(tx),
      needsPromise: true,
    });
  });
}

function runInDrizzle(db: AnyClient, work: TransactionBody): Promise<unknown> {
  const { session } = db;
  const clientHas = createMethodCheck(session?.client);
  // The commit of one transaction would end the guard of another.
  if (clientHas("escapeLiteral")) {
    throw new LockOptionsError("transaction() needs a dedicated connection. Give Drizzle a pg Pool, not a Client.");
  }

  async function run(tx: Tx): Promise<unknown> {
    await confineToTransaction(tx.session?.client);
    return work(tx, (text) => tx.execute(text));
  }

  if (!session || !clientHas("connect", "Client")) return db.transaction(run);
  // A connection that Drizzle takes from the pool itself is never returned if BEGIN fails.
  return withPooledConnection(session.client, (value) =>
    Object.create(session, { client: { value } }).transaction(run),
  );
}

async function runInPg(tx: PgConnection, work: TransactionBody): Promise<unknown> {
  try {
    await tx.query("BEGIN");
    const result = await work(tx, (text) => tx.query(text));
    await tx.query("COMMIT");
    return result;
  } catch (error) {
    await tx.query("ROLLBACK").catch(() => {});
    throw error;
  }
}
