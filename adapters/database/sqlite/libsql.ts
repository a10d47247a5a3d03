// libSQL on a local file, which may be an embedded replica.
import { setupError } from "../../support/errors.ts";
import { type Client, oneAtATime, type Query, withOpenTransactionCheck } from "../query.ts";
import { sqlLiteral } from "./dialect.ts";
import {
  type Exec,
  embeddedClient,
  execAndTestCondition,
  inlineParameters,
  isRead,
  prepareSync,
  type SyncDatabase,
  writeByScript,
} from "./embedded.ts";
import { errors } from "./errors.ts";

export interface LibsqlClient {
  execute(statement: { sql: string; args: string[] }): Promise<{ rows: unknown }>;
  executeMultiple(script: string): Promise<unknown>;
  reconnect?(): unknown;
  sync?(): unknown;
}

const TAKE_READ_LOCK = "SELECT count(*) FROM sqlite_master";

/** @libsql/client with a `file:` URL. */
export function adaptLibsqlFile(client: LibsqlClient): Client {
  async function read(sql: string, args: string[]): Promise<unknown> {
    // A statement that finds the file busy needs a reconnection, which closes the application's open transactions. A
    // script does not, so that is only left for a writer that locks the file between these two calls.
    await client.executeMultiple(TAKE_READ_LOCK);

    try {
      return (await client.execute({ sql, args })).rows;
    } catch (error) {
      if (errors.isBusy(error)) await client.reconnect?.();
      throw error;
    }
  }
  return createLibsqlClient(client, read, (script) => client.executeMultiple(script));
}

/** `Database` from the libsql package. */
export function adaptLibsqlDatabase(db: SyncDatabase): Client {
  /** Synchronous, so that no statement of the application runs inside our transaction. */
  function transact(work: () => unknown): unknown {
    if (!db.open) throw new Error("the database is not open");
    try {
      return work();
    } finally {
      if (db.inTransaction) db.exec("ROLLBACK");
    }
  }

  const read = withOpenTransactionCheck(db, (text, values) =>
    transact(() => {
      const statement = prepareSync(db, text);
      // Takes the read lock first, so that the prepared statement cannot find the file busy.
      db.exec(`BEGIN; ${TAKE_READ_LOCK}`);
      return statement.all(...values);
    }),
  );

  const write = withOpenTransactionCheck(db, (script) => transact(() => db.exec(script)));
  return createLibsqlClient(db, read, (script) => write(script, []));
}

/**
 * libSQL does not reset a prepared statement that found the file busy. From then on its connection keeps the file locked and
 * reports writes that it has not committed. Scripts are not affected, so all writes are scripts.
 */
function createLibsqlClient(client: { sync?(): unknown }, read: Query, exec: Exec): Client {
  let isReplica: boolean | undefined;
  return embeddedClient(
    oneAtATime(async (text, values) => {
      isReplica ??= await detectReplica(client, read, exec);
      if (!isRead(text)) return writeByScript(exec, `BEGIN IMMEDIATE; ${inlineParameters(text, values)}; COMMIT`);
      // An embedded replica sends writes to the primary, but reads its own copy.
      if (isReplica) await client.sync?.();
      return read(text, values);
    }),
  );
}

/** The client's options are private, so this goes by its behavior. Rejects for a replica that writes locally. */
async function detectReplica(client: { sync?(): unknown }, read: Query, exec: Exec): Promise<boolean> {
  try {
    if (!client.sync) return false;
    await client.sync();
  } catch (error) {
    if (/sync.{0,4}not.?supported/i.test(`${error}`)) return false;
    throw error;
  }

  const file = "SELECT file FROM pragma_database_list WHERE name = 'main'";
  const [local] = (await read(file, [])) as [{ file: string }];
  if (await execAndTestCondition(exec, "BEGIN IMMEDIATE; COMMIT", `(${file}) <> ${sqlLiteral(local.file)}`)) {
    return true;
  }
  throw setupError(
    "this embedded replica is in offline mode, so it writes to its own copy",
    'Give the locks a client for the primary: createClient({ url: "libsql://…" })',
  );
}
