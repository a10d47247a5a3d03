import type { RunSql, TransactionBody } from "./body.ts";

export interface Prisma8 {
  transaction(work: (tx: Prisma8Transaction) => Promise<unknown>): Promise<unknown>;
}

interface Prisma8Transaction extends Prisma8 {
  raw: { sql(template: string[]): { affectedCount(): { build(): unknown } } };
  execute(plan: unknown): Promise<unknown>;
}

/**
 * Prisma 8.0 hides that PostgreSQL has turned its COMMIT into a rollback, and an unawaited statement can fail just
 * before that. So the callback gets a nested transaction, whose `tx` stops sending before the outer one commits.
 */
export async function runInPrisma8(db: Prisma8, work: TransactionBody): Promise<unknown> {
  let failure: { error: unknown } | undefined;

  function runNested(outer: Prisma8Transaction, nestedWork: TransactionBody): Promise<unknown> {
    return outer.transaction((inner) =>
      nestedWork(inner, createSqlRunner(inner)).catch((error: unknown) => {
        failure = { error };
        throw error;
      }),
    );
  }

  try {
    return await db.transaction((tx) =>
      work(tx, createSqlRunner(tx), { runNested: (nestedWork) => runNested(tx, nestedWork) }),
    );
  } catch (error) {
    // If the callback has ended the transaction, Prisma reports that it could not roll back to its savepoint.
    throw failure ? failure.error : error;
  }
}

function createSqlRunner(tx: Prisma8Transaction): RunSql {
  return (text) => {
    // As a value in a template, the text would become a parameter.
    const template = Object.assign([text], { raw: [text] });
    return tx.execute(tx.raw.sql(template).affectedCount().build());
  };
}
