import { defineContract, postgres15, postgresDriver } from "@prisma/orm-postgres/contract-builder";
import createPrisma8 from "@prisma/orm-postgres/runtime";
import { drizzle as overPg } from "drizzle-orm/node-postgres";
import { drizzle as overPostgresJs } from "drizzle-orm/postgres-js";
import knex from "knex";
import { Kysely, PostgresDialect, sql } from "kysely";
import { PostgresJSDialect } from "kysely-postgres-js";
import * as older from "kysely27";
import { Pool } from "pg";
import postgres from "postgres";
import type { TransactionOf } from "../../../../../../adapters/database.ts";
import { poolAt } from "../../../../../support/drivers/postgres.ts";
import { prismaAt } from "./prisma.ts";

/** A client that `transaction` accepts. It has only one connection, so a test hangs if that connection leaks. */
export interface Builder {
  db: object;
  /** Runs a statement on `db` or on one of its transactions, and resolves to the rows. */
  run(tx: unknown, text: string): Promise<Record<string, unknown>[]>;
  /** Returns the client's own object for a statement, which most clients send only when it is awaited. */
  createStatement(tx: unknown, text: string): PromiseLike<unknown>;
  end(): Promise<unknown>;
}

export const rowsOf = (result: unknown): Record<string, unknown>[] => [...(Object(result).rows ?? result)];

function builder<Db extends object>(
  db: Db,
  run: (tx: TransactionOf<Db>, text: string) => PromiseLike<unknown>,
  end: (db: Db) => Promise<unknown>,
): Builder {
  return {
    db,
    run: async (tx, text) => run(tx as never, text).then(rowsOf),
    createStatement: (tx, text) => run(tx as never, text),
    end: () => end(db),
  };
}

const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] }, () => ({ models: {} }));
const prisma8Over = (pg: Pool) => createPrisma8({ contract, pg, verifyContractSignature: false });

/** Prisma only returns the columns that a statement declares. This declares one after a final RETURNING or SHOW. */
function runInPrisma8(tx: TransactionOf<ReturnType<typeof prisma8Over>>, text: string): PromiseLike<unknown> {
  const statement = tx.raw.sql(Object.assign([text], { raw: [text] }));
  const column = /(?:RETURNING|SHOW) (\w+)$/.exec(text)?.[1];
  if (column) return tx.query(statement.returnsRow({ [column]: "pg/text@1" }).build());
  return tx.execute(statement.affectedCount().build()).then(() => []);
}

export const BUILDERS: Record<string, (url: string) => Builder> = {
  pg: (url) =>
    builder(
      poolAt(url, 1),
      (tx, text) => tx.query(text),
      (db) => db.end(),
    ),
  "postgres.js": (url) =>
    builder(
      postgres(url, { max: 1, onnotice() {} }),
      (tx, text) => tx.unsafe(text),
      (db) => db.end(),
    ),
  "Drizzle over pg": (url) =>
    builder(
      overPg(poolAt(url, 1)),
      (tx, text) => tx.execute(text),
      (db) => db.$client.end(),
    ),
  "Drizzle over postgres.js": (url) =>
    builder(
      overPostgresJs(postgres(url, { max: 1, onnotice() {} })),
      (tx, text) => tx.execute(text),
      (db) => db.$client.end(),
    ),
  Kysely: (url) =>
    builder(
      new Kysely({ dialect: new PostgresDialect({ pool: poolAt(url, 1) }) }),
      (tx, text) => sql.raw(text).execute(tx),
      (db) => db.destroy(),
    ),
  "Kysely 0.27": (url) =>
    builder(
      new older.Kysely({ dialect: new older.PostgresDialect({ pool: poolAt(url, 1) }), log() {} }),
      (tx, text) => older.sql.raw(text).execute(tx),
      (db) => db.destroy(),
    ),
  Prisma: (url) =>
    builder(
      prismaAt(url),
      (tx, text) => tx.$queryRawUnsafe(text),
      (db) => db.$disconnect(),
    ),
  "Prisma 8": (url) => {
    const pool = poolAt(url, 1);
    return builder(prisma8Over(pool), runInPrisma8, (db) => db.close().then(() => pool.end()));
  },
  Knex: (connection) =>
    builder(
      knex({ client: "pg", connection, pool: { min: 0, max: 1 }, log: { warn() {} } }),
      (tx, text) => tx.raw(text),
      (db) => db.destroy(),
    ),
};

/** The setups that only the long tests use. */
export const RARE_BUILDERS: typeof BUILDERS = {
  "pg with pipeline": (connectionString) =>
    builder(
      new Pool({ connectionString, max: 1, pipeline: true }).on("error", () => {}),
      (tx, text) => tx.query(text),
      (db) => db.end(),
    ),
  "Kysely over postgres.js": (url) =>
    builder(
      new Kysely({ dialect: new PostgresJSDialect({ postgres: postgres(url, { max: 1, onnotice() {} }) }) }),
      (tx, text) => sql.raw(text).execute(tx),
      (db) => db.destroy(),
    ),
};
