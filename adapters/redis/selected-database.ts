// A duplicate ignores a `select()` on the application's client, so it would keep its locks in another database.
import type { SendOnConnection } from "./wait-command.ts";

/** What the application's client can tell about its database. */
export interface DatabaseSource {
  /** Sends a command over the application's own connection. */
  send: SendOnConnection;
  /** The database in the client's options or URL, in which a duplicate starts. */
  configuredDatabase?: number | undefined;
  /** The client's own record of the last `select()`, if it offers one. */
  getRecordedDatabase?(): number | undefined;
}

/** The database of the application's connection. */
export interface Database {
  index: number;
  /** Whether a duplicate starts there anyway. */
  isConfigured: boolean;
  /** Whether Redis reported it. ioredis 5 also records a `select()` that Redis has refused. */
  isConfirmed: boolean;
}

/** Asks Redis first. Without permission for that, it trusts the client. */
export async function findDatabase(source: DatabaseSource): Promise<Database> {
  const info = await source.send(["CLIENT", "INFO"]).catch(ignoreRefusal);
  const reported = / db=(\d+)/.exec(`${info}`)?.[1];

  const configured = Number(source.configuredDatabase ?? 0);
  const index = Number(reported ?? source.getRecordedDatabase?.() ?? configured);
  return { index, isConfigured: index === configured, isConfirmed: reported !== undefined };
}

/** Moves a duplicate to the database. A user who never leaves the configured one needs no permission for this. */
export async function selectDatabase(send: SendOnConnection, database: Database): Promise<void> {
  if (database.isConfigured) return;

  const selected = send(["SELECT", `${database.index}`]);
  // If Redis refuses an unconfirmed database, it has refused the application's `select()` too.
  await (database.isConfirmed ? selected : selected.catch(ignoreRefusal));
}

function ignoreRefusal(error: unknown): void {
  if (!/^(ERR|NOPERM)/.test(Object(error).message)) throw error;
}
