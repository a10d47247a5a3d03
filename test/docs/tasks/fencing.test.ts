/** Runs the sample of Fencing tokens on PostgreSQL, with a holder that stalls before either statement. */
import { Client } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { TABLES } from "../../../examples/fencing/fenced-row.ts";
import { createLocks } from "../../../src/index.ts";
import { sampleFunction } from "../../support/docs/samples.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

type AddToBalance = (id: number, amount: number) => Promise<void>;

async function setUp() {
  const server = await startPostgres();
  onTestFinished(() => server.stop());
  const db = new Client(server.url);
  await db.connect();
  onTestFinished(() => db.end());
  await db.query(`${TABLES}; INSERT INTO accounts (id, balance) VALUES (7, 100)`);
  const locks = createLocks(memory(), { onEvent() {} });
  onTestFinished(() => locks.close());

  /** Starts a deposit, and resolves once it has stalled before its nth statement. */
  async function startDeposit(amount: number, nth: number) {
    const [stall, resume] = [latch(), latch()];
    let statements = 0;
    async function query(text: string, values: unknown[]): Promise<unknown> {
      if (++statements === nth) {
        stall.open();
        await resume.opened;
      }
      return db.query(text, values);
    }

    const scope = { locks, db: { query } };
    const deposit = (await sampleFunction<AddToBalance>("deposit.ts", "addToBalance", scope))(7, amount);
    await stall.opened;
    return function finish(): Promise<void> {
      resume.open();
      return deposit;
    };
  }

  const readBalances = async () => (await db.query("SELECT balance::int FROM accounts")).rows;
  return { locks, startDeposit, readBalances };
}

test.for([
  { statement: "read", stallsAt: 1 },
  { statement: "write", stallsAt: 2 },
])("a stale holder's $statement is rejected between the next holder's read and write", async ({ stallsAt }) => {
  const { locks, startDeposit, readBalances } = await setUp();
  const finishStale = await startDeposit(1, stallsAt);
  await locks.forceRelease("account:7");
  const finishCurrent = await startDeposit(20, 2);

  await expect(finishStale()).rejects.toThrow("Stale lease");
  await finishCurrent();
  expect(await readBalances()).toEqual([{ balance: 120 }]);
});

test("a deposit that the row has accepted succeeds although its lock was lost, so that nobody repeats it", async () => {
  const { locks, startDeposit, readBalances } = await setUp();
  const finish = await startDeposit(20, 2);
  await locks.forceRelease("account:7");

  await finish();

  expect(await readBalances()).toEqual([{ balance: 120 }]);
});
