// What is particular to Prisma 8. The tests that every client must pass use it too.
import { defineContract, postgres15, postgresDriver } from "@prisma/orm-postgres/contract-builder";
import createPrisma, { type PostgresOptions } from "@prisma/orm-postgres/runtime";
import { Client, type Pool } from "pg";
import { afterAll, beforeEach, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { database, type TransactionOf } from "../../../../../adapters/database.ts";
import { outcome } from "../../../../support/outcome.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { errorBehindCheck } from "./endings/steps.ts";
import { guardFixture } from "./support/guard-fixture.ts";

const contract = defineContract(
  { requiredCapabilities: [...postgres15, ...postgresDriver] },
  ({ field, model, type }) => {
    const fields = { id: field.column(type.Int()).id() };
    return { models: { Receipt: model("Receipt", { fields }).sql({ table: "receipts" }) } };
  },
);

type Options = Pick<PostgresOptions<typeof contract>, "transactionOptions">;
const prisma8Over = (pg: Client | Pool, options?: Options) =>
  createPrisma({ contract, pg, verifyContractSignature: false, ...options });

const server = await startPostgres();
const { pool, store, locks, close } = guardFixture(server.url);
afterAll(() => close().finally(server.stop));

await pool.query("CREATE TABLE receipts (id int PRIMARY KEY); CREATE TABLE deferred ()");
beforeEach(() => pool.query("DELETE FROM receipts"));

const readReceipts = async () => (await pool.query("SELECT id FROM receipts")).rows;

test("the callback can use the ORM, with its types", async () => {
  await using prisma = prisma8Over(pool);

  const receipt = await locks.request("invoice", (lease) =>
    store.transaction(prisma, lease, (tx) => tx.orm.public.Receipt.create({ id: 42 })),
  );

  expectTypeOf(receipt.id).toEqualTypeOf<number>();
  expect(await readReceipts()).toEqual([receipt]);
});

test("the client's timeout rolls everything back", async () => {
  await using prisma = prisma8Over(pool, { transactionOptions: { timeout: 200 } });
  let writing: Promise<unknown> | undefined;

  const call = locks.request("invoice", (lease) =>
    store.transaction(prisma, lease, (tx) => {
      async function writeForever(): Promise<never> {
        for (let id = 0; ; id++) await tx.orm.public.Receipt.create({ id });
      }
      writing = writeForever();
      return writing;
    }),
  );

  await expect(call).rejects.toMatchObject({ code: "RUNTIME.TRANSACTION_TIMEOUT" });
  await Promise.allSettled([writing]);
  expect(await readReceipts()).toEqual([]);
});

// Unlike 8.1, Prisma 8.0 ignores that PostgreSQL has responded to its COMMIT with ROLLBACK.
test("a statement that fails behind the last check cannot hide a rollback", async () => {
  const client = new Client(server.url);
  onTestFinished(() => client.end());
  await client.connect();
  client.connection.prependListener("commandComplete", (response: { text: string }) => {
    if (response.text === "ROLLBACK") response.text = "COMMIT";
  });
  await using prisma = prisma8Over(client);
  const branches: Promise<unknown>[] = [];

  const call = locks.request("invoice", (lease) =>
    store.transaction(prisma, lease, async (tx) => {
      await tx.orm.public.Receipt.create({ id: 42 });
      async function run(_: unknown, text: string): Promise<[]> {
        const template = Object.assign([text], { raw: [text] });
        await tx.execute(tx.raw.sql(template).affectedCount().build());
        return [];
      }
      await errorBehindCheck.take({ tx, run, lease, pool, writes: [], branches });
    }),
  );
  const [{ status }] = await Promise.allSettled([call]);
  await Promise.all(branches);

  expect(await readReceipts()).toEqual(status === "fulfilled" ? [{ id: 42 }] : []);
});

// Prisma 8.0 sends a statement that a middleware has delayed until then. 8.1 refuses it, and npm cannot install both.
test("a statement that fails right after the savepoint's release cannot hide a rollback", async () => {
  await using prisma = prisma8Over(pool);
  function withLateFailure(outer: TransactionOf<typeof prisma>) {
    const fail = () => outcome(outer.execute(outer.raw.sql`SELECT 1 / 0`.affectedCount().build()));
    return {
      raw: outer.raw,
      execute: outer.execute.bind(outer),
      transaction: (nested: () => Promise<unknown>) => outer.transaction(nested).finally(fail),
    };
  }
  const transaction = (work: (tx: unknown) => Promise<unknown>) =>
    prisma.transaction((tx) => work(withLateFailure(tx)));
  const db = { prepare: prisma.prepare, runtime: prisma.runtime, transaction } as typeof prisma;

  const call = locks.request("invoice", (lease) =>
    store.transaction(db, lease, (tx) => tx.orm.public.Receipt.create({ id: 42 })),
  );

  await expect(call).rejects.toThrow("PostgreSQL rolled the transaction back");
  expect(await readReceipts()).toEqual([]);
});

test("database() does not take the client for SQLite", () => {
  expect(() => database(prisma8Over(pool))).toThrow(/only for store\.transaction.* new Pool/);
});
