// Runs one ending on one client, and records what the caller and the database saw.
import type { Builder } from "../support/builders.ts";
import type { GuardFixture } from "../support/guard-fixture.ts";
import { type Context, disconnect, disconnectAtCommit, INSERT, sequence, write } from "./steps.ts";
import type { Ending } from "./table.ts";

type Result = PromiseSettledResult<unknown>;

export interface Observation {
  call: Result;
  /** The result of each run of the callback. */
  callbacks: Result[];
  confirmedWrites: number;
  /** The committed rows. */
  rows: { guarded: boolean }[];
  lateStep: Result | undefined;
  nextCall: Result;
  /** The number of rows that the next transaction committed. It writes one before the late step, and one after it. */
  nextRows: number;
}

export const SCHEMA = `
  CREATE FUNCTION has_guard() RETURNS bool LANGUAGE sql
    AS $$ SELECT EXISTS (SELECT FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory') $$;
  CREATE TABLE writes (guarded bool DEFAULT has_guard());

  CREATE TABLE deferred (id int UNIQUE INITIALLY DEFERRED);

  CREATE FUNCTION disconnect() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END $$;
  CREATE TABLE fatal ();
  CREATE CONSTRAINT TRIGGER disconnect AFTER INSERT ON fatal INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION disconnect()`;

async function settle(value: unknown): Promise<Result> {
  const [result] = await Promise.allSettled([value]);
  return result;
}

export async function observeEnding(
  { pool, store, locks }: GuardFixture,
  { db, run }: Builder,
  { steps, late }: Ending,
): Promise<Observation> {
  const removeRows = async () => (await pool.query("DELETE FROM writes RETURNING guarded")).rows;
  await using lease = await locks.acquire(crypto.randomUUID());
  const context: Context = { tx: undefined, run, lease, pool, writes: [], branches: [] };
  const callbackRuns: unknown[] = [];

  function runSteps(tx: unknown): unknown {
    context.tx = tx;
    const result = sequence(write, ...steps).take(context);
    callbackRuns.push(result);
    return result;
  }

  const pendingCall = settle(store.transaction(db, lease, runSteps));
  context.call = pendingCall;
  const call = await pendingCall;
  const callbacks = await Promise.allSettled(callbackRuns);
  await Promise.all(context.branches);
  const confirmedWrites = context.writes.length;
  const rows = await removeRows();

  // With or without holdfast, a client may only notice a dropped connection on its next statement.
  if (steps.includes(disconnect) || steps.includes(disconnectAtCommit)) await settle(run(db, "SELECT 1"));

  // The client has one connection, so the late step meets the next transaction on it.
  let lateStep: Result | undefined;
  const nextCall = await settle(
    store.transaction(db, lease, async (tx) => {
      await run(tx, INSERT);
      lateStep = await settle(late?.step.take(context));
      await run(tx, INSERT);
    }),
  );

  return { call, callbacks, confirmedWrites, rows, lateStep, nextCall, nextRows: (await removeRows()).length };
}
