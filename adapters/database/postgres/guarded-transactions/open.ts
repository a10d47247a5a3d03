// How each client opens a transaction.

import { LockOptionsError } from "../../../../src/api/errors.ts";
import { createMethodCheck, isPrisma8 } from "../../query.ts";
import type { RunSql, TransactionBody } from "./body.ts";
import { type Knex, recordRollbackError, withKnexTransaction } from "./knex.ts";
import { type BoundKysely, toCompiledQuery, withKyselyConnection } from "./kysely.ts";
import { type PgConnection, type PgPool, withPooledConnection } from "./pg.ts";
import { type Prisma7, runInPrisma7 } from "./prisma-7.ts";
import { type Prisma8, runInPrisma8 } from "./prisma-8.ts";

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

type ExecuteStatement = (statement: unknown) => PromiseLike<unknown>;
type Tx = Record<"unsafe" | "executeQuery" | "execute", ExecuteStatement> & {
  session?: { client?: unknown };
  rollback?(): unknown;
};
type BeginTransaction = (work?: (tx: Tx) => unknown) => Promise<unknown> & { execute: BeginTransaction };

/** The members of all supported clients. Each client has only some of them. */
interface AnyClient extends PgPool, Record<"begin" | "transaction", BeginTransaction> {
  connection(): { execute(work: (bound: AnyClient & BoundKysely) => unknown): Promise<unknown> };
  isTransaction?: boolean;
  session?: { client: PgPool };
}

export function createTransactionOpener(given: object): (work: TransactionBody) => Promise<unknown> {
  const db = given as AnyClient;
  const has = createMethodCheck(given);
  if (db?.isTransaction || has("rollback") || (has("$transaction") && !has("$connect"))) {
    throw new LockOptionsError(
      "transaction() opens its own transaction. In an existing one, run store.guard(lease) first.",
    );
  }

  if (isPrisma8(given)) return (work) => runInPrisma8(given as Prisma8, work);
  if (has("$transaction")) return (work) => runInPrisma7(given as Prisma7, work);
  if (has("begin", "unsafe")) return (work) => db.begin((tx) => runInPostgresJs(tx, work));
  if (has("transaction", "selectFrom")) return (work) => db.connection().execute((bound) => runInKysely(bound, work));
  if (has("transaction", "raw")) return (work) => runInKnex(given as Knex, work);
  if (has("transaction", "execute", "select") && !has("batch")) return (work) => runInDrizzle(db, work);
  if (has("connect", "Client")) return (work) => withPooledConnection(db, (tx) => runInPg(tx, work));
  throw new LockOptionsError(
    "transaction() expects a pg pool, postgres.js, Drizzle, Kysely, Knex or Prisma. In any other transaction or batch, run store.guard(lease) first.",
  );
}

/**
 * Version 3 keeps sending a transaction's statements after it has ended. If the connection has dropped, they run
 * unguarded on the next one. The transactions of version 4 reject them, and differ by having `begin`.
 */
function refusePostgresJs3(tx: unknown): void {
  const has = createMethodCheck(tx);
  if (!has("savepoint") || has("begin")) return;

  throw new LockOptionsError(
    "transaction() does not support postgres.js 3, which can send statements unguarded after a dropped connection. Upgrade to version 4, or use pg.",
  );
}

async function runInPostgresJs(tx: Tx, work: TransactionBody): Promise<unknown> {
  refusePostgresJs3(tx);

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
    refusePostgresJs3(tx.session?.client);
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
