// What the callback of a guarded transaction can do. The table combines these steps.
import { setTimeout as sleep } from "node:timers/promises";
import type { Knex } from "knex";
import type { Kysely } from "kysely";
import { type Pool, type PoolClient, Query } from "pg";
import type { TransactionSql } from "postgres";
import type { Lease } from "../../../../../../src/index.ts";
import type { Builder } from "../support/builders.ts";

export interface Context {
  tx: unknown;
  run: Builder["run"];
  lease: Lease;
  /** Other connections to the same database. */
  pool: Pool;
  /** Has an entry for each write that the client has confirmed. */
  writes: unknown[];
  /** The steps that the callback has not awaited. */
  branches: Promise<unknown>[];
  /** Resolves when transaction() has settled. */
  call?: Promise<unknown>;
}

export interface Step {
  name: string;
  /** Matches the names of the clients that can take this step, unless all of them can. */
  clients?: RegExp;
  take(context: Context): unknown;
}

export const INSERT = "INSERT INTO public.writes DEFAULT VALUES";

const ignore = () => {};

export const sql = (text: string, name: string = text): Step => ({ name, take: ({ tx, run }) => run(tx, text) });
export const returns = (name: string, value: unknown): Step => ({ name: `return ${name}`, take: () => value });
export const throws = (name: string, value: unknown): Step => ({
  name: `throw ${name}`,
  take: () => Promise.reject(value),
});

/** Takes the steps in order, and returns the result of the last one. */
export function sequence(...steps: Step[]): Step {
  return {
    name: steps.map(({ name }) => name).join(", "),
    async take(context) {
      let result: unknown;
      for (const step of steps) result = await step.take(context);
      return result;
    },
  };
}

export function caught(step: Step): Step {
  return { ...step, name: `caught ${step.name}`, take: (context) => Promise.resolve(step.take(context)).catch(ignore) };
}

export function unawaited(step: Step): Step {
  return {
    ...step,
    name: `unawaited (${step.name})`,
    take: (context) => void context.branches.push(Promise.resolve(caught(step).take(context))),
  };
}

type Nest = (work: (inner: unknown) => Promise<unknown>) => Promise<unknown>;

/** Takes the step in the client's own nested transaction. */
export function nested(step: Step): Step {
  return {
    name: `nested ${step.name}`,
    clients: /^(postgres\.js|Drizzle|Knex|Prisma)/,
    take(context) {
      const tx = context.tx as { savepoint?: Nest; $transaction?: Nest; transaction: Nest };
      const nest = tx.savepoint ?? tx.$transaction ?? tx.transaction;
      return nest.call(tx, async (inner) => step.take({ ...context, tx: inner }));
    },
  };
}

export const write: Step = { name: "write", take: async ({ tx, run, writes }) => writes.push(await run(tx, INSERT)) };
export const manyWrites: Step = { ...sequence(...Array<Step>(8).fill(write)), name: "many writes" };
export const error: Step = sql("SELECT 1 / 0", "error");
export const errorAtCommit: Step = sql("INSERT INTO deferred VALUES (1), (1)", "error at commit");
export const disconnectAtCommit: Step = sql("INSERT INTO fatal DEFAULT VALUES", "disconnect at commit");
export const throwError: Step = throws("an error", new Error("of the callback"));
export const releaseLease: Step = { name: "lease.release()", take: ({ lease }) => lease.release() };
export const pause: Step = { name: "pause", take: () => sleep(20) };

/** Stands for a callback that never settles, or that waits for the lock that its caller holds. */
export const outliveCall: Step = { name: "outlive the call", take: ({ call }) => call };

export const disconnect: Step = {
  name: "disconnect",
  async take({ tx, run }) {
    await run(tx, "SELECT pg_terminate_backend(pg_backend_pid())").catch(ignore);
    // The client has noticed once a second statement has failed, and its socket closes within that turn.
    await run(tx, "SELECT 1").catch(ignore);
    await sleep(20);
  },
};

/** Blocks the connection, so that a branch can queue its error between the last check of the guard and the COMMIT. */
export const errorBehindCheck: Step = {
  name: "unawaited error behind the last check",
  async take(context) {
    async function queueStatement(text: string): Promise<void> {
      unawaited(sql(text)).take(context);
      await sleep(1);
    }

    const blocker = await context.pool.connect();
    await blocker.query("BEGIN; LOCK deferred");
    await queueStatement("LOCK deferred");

    async function failAfterCallback(): Promise<void> {
      await sleep(1);
      await queueStatement("DO $$ BEGIN PERFORM pg_sleep(0.05); RAISE 'failed'; END $$");
      await blocker.query("ROLLBACK");
      blocker.release();
    }
    context.branches.push(failAfterCallback());
  },
};

export const commitMethod: Step = {
  name: "tx.commit()",
  clients: /^Knex/,
  take: ({ tx }) => (tx as Knex.Transaction).commit(),
};

export const rollbackMethod: Step = {
  name: "tx.rollback()",
  clients: /^(Knex|Drizzle|postgres\.js$)/,
  take: async ({ tx }) => (tx as TransactionSql).rollback(),
};

export const rollbackWithError: Step = {
  name: "tx.rollback(error)",
  clients: /^Knex/,
  take: ({ tx }) => (tx as Knex.Transaction).rollback(new Error("of the rollback")),
};

export const releaseMethod: Step = {
  name: "tx.release()",
  clients: /^pg/,
  take: ({ tx }) => (tx as PoolClient).release(),
};

type PgForm = "a callback" | "values and a callback" | "a callback option" | "a Query object";
type Send = (tx: PoolClient, text: string, done: (error?: Error) => void) => unknown;

/** pg's ways to send a statement without a promise. */
const PG_FORMS: Record<PgForm, Send> = {
  "a callback": (tx, text, done) => tx.query(text, done),
  "values and a callback": (tx, text, done) => tx.query(text, [], done),
  "a callback option": (tx, text, callback) => tx.query({ text, callback } as { text: string }),
  "a Query object": (tx, text, done) => tx.query(new Query(text).on("error", done).on("end", () => done())),
};

export function sendWith(form: PgForm, text: string, name: string = text): Step {
  return {
    name: `${name} with ${form}`,
    clients: /^pg/,
    take: ({ tx }) =>
      new Promise<void>((resolve, reject) => {
        const returned: unknown = PG_FORMS[form](tx as PoolClient, text, (error) =>
          error ? reject(error) : resolve(),
        );
        if (returned instanceof Promise) returned.catch(() => reject(new Error("The process would have crashed")));
      }),
  };
}

export const WRITES_WITHOUT_A_PROMISE: Step[] = Object.keys(PG_FORMS).map((form) =>
  sendWith(form as PgForm, INSERT, "write"),
);

export const streamedWrite: Step = {
  name: "streamed write",
  clients: /^Kysely/,
  take: ({ tx }) => (tx as Kysely<{ writes: object }>).insertInto("writes").defaultValues().stream().next(),
};
