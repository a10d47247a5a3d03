import { database } from "../../../../../adapters/database.ts";
import { conformance } from "../../../../../src/conformance/index.ts";
import { createLocks, type Lease } from "../../../../../src/index.ts";
import { singleFlight } from "../../../../../src/single-flight.ts";
import { fullSuite } from "../../../../support/scenarios/on-sources.ts";

interface D1 {
  prepare(text: string): { raw(): Promise<unknown[][]> };
  batch(statements: unknown[]): Promise<unknown>;
  withSession(): D1;
}

const SUITES = { published: conformance, full: fullSuite };

export interface Order {
  task: "suite" | "batches" | "largeResult" | "session" | "billed" | "connection";
  /** @default "full" */
  suite?: "published" | "full";
  fair?: boolean;
  name?: string;
}

const TASKS: Record<Order["task"], (db: D1, order: Order) => Promise<unknown>> = {
  async suite(db, { suite = "full", fair }) {
    const queue: [string, () => Promise<void>][] = [];
    SUITES[suite]({
      test: (name, fn) => queue.push([name, fn]),
      transport: () => database(db),
      fair,
    });
    const count = queue.length;
    const errors: string[] = [];
    async function work(): Promise<void> {
      for (let test = queue.shift(); test; test = queue.shift()) {
        const [name, fn] = test;
        await fn().catch((error) => errors.push(`${name}: ${error.message}`));
      }
    }
    await Promise.all(Array.from({ length: 6 }, work));
    return { count, errors };
  },

  async batches(db, { name = "" }) {
    const store = database(db);
    const locks = createLocks(store);
    const write = (lease: Lease, text: string) =>
      db.batch([db.prepare(store.guard(lease)), db.prepare(`INSERT INTO notes VALUES ('${text}')`)]);
    await db.prepare("CREATE TABLE notes (text)").raw();
    const late = await locks.request(name, (lease) => lease);
    await locks.request(name, (lease) => write(lease, "in time"));
    const refusal = await write(late, "late").catch(String);
    return { refusal, notes: (await db.prepare("SELECT * FROM notes").raw()).flat() };
  },

  connection: async (db) => [db, db.withSession()].map((client) => database(client).connection ?? "unset"),

  async session(db) {
    const session = db.withSession();
    const [prepare, batch] = [session.prepare.bind(session), session.batch.bind(session)];
    let unbatchedReads = 0;
    session.prepare = (text) => {
      if (text.startsWith("SELECT")) unbatchedReads++;
      return prepare(text);
    };
    session.batch = (statements) => {
      unbatchedReads--;
      return batch(statements);
    };
    const lease = await createLocks(database(session)).acquire("session");
    const verified = [await lease.verify()];
    await createLocks(database(db)).forceRelease("session");
    return { verified: [...verified, await lease.verify()], unbatchedReads };
  },

  /** The queries and the rows written for each of three locks on a name that already has a row. */
  async billed(db) {
    const bills: { queries: number; rows: number }[] = [];
    let bill = { queries: 0, rows: 0 };
    const all = async (text: string, values: string[]) => {
      const result = await Object(db.prepare(text))
        .bind(...values)
        .all();
      bill.queries++;
      bill.rows += result.meta.rows_written;
      return result;
    };
    const prepare = (text: string) => ({ bind: (...values: string[]) => ({ all: () => all(text, values) }) });
    const locks = createLocks(database({ prepare, batch() {} }), { commandTimeout: "30s" });
    while (bills.length < 4) {
      await locks.request("billed", () => {});
      bills.push(bill);
      bill = { queries: 0, rows: 0 };
    }
    return bills.slice(1);
  },

  async largeResult(db) {
    const errors: string[] = [];
    const locks = createLocks(database(db), {
      ttl: "10m",
      commandTimeout: "30s",
      onEvent: ({ error, retrying }) => error && !retrying && errors.push(error.message),
    });
    const { length } = await singleFlight(locks, "page", { keep: "10m" }, () => "x".repeat(9_000_000));
    return { length, errors, next: await singleFlight(locks, "page", { keep: "10m" }, () => "small") };
  },
};

export default {
  async fetch(request: Request, env: { DB: D1 }): Promise<Response> {
    const order = (await request.json()) as Order;
    return Response.json(await TASKS[order.task](env.DB, order).catch(String));
  },
};
