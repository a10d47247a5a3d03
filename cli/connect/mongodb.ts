import { mongodb } from "holdfast/mongodb";
import { orUsageError } from "../exits.ts";
import type { MongoConnection } from "./connection.ts";
import { loadDriver } from "./drivers.ts";
import type { Server } from "./servers.ts";
import { withTimeout } from "./timeout.ts";

/** The parts of the driver that the CLI uses. */
interface Driver {
  MongoClient: new (
    url: string,
    options: object,
  ) => {
    connect(): Promise<unknown>;
    db(
      name?: string,
    ): Parameters<typeof mongodb>[0] & { databaseName: string; command(command: object): Promise<unknown> };
    close(): Promise<void>;
  };
}

/** How much longer than the driver to wait for a connection, in milliseconds, because its error names the cause. */
const CONNECT_MARGIN = 500;

/** Connects with the project's own driver, or with the one inside its Mongoose. */
export async function connectMongo(server: Server, timeout: number): Promise<MongoConnection> {
  const { url, from, table } = server;
  const { MongoClient } = await loadDriver({
    mongodb: (driver: Driver) => driver,
    mongoose: ({ mongo }: { mongo: Driver }) => mongo,
  });

  const options = { appName: "holdfast", connectTimeoutMS: timeout, serverSelectionTimeoutMS: timeout };
  const rejectedUrlMessage = (reason: string) => `the driver rejected the URL in ${from}: ${reason}.`;
  const client = orUsageError(() => new MongoClient(url, options), rejectedUrlMessage);
  const db = orUsageError(() => client.db(), rejectedUrlMessage);
  const transport = orUsageError(
    () => mongodb(db, { collection: table }),
    (reason) => `invalid --table ${JSON.stringify(table)}: ${reason}`,
  );

  // After a failed first connection, the driver rejects every command until `connect` is called again.
  let connecting: Promise<unknown> | undefined;
  function connectOnce(): Promise<unknown> {
    connecting ??= client.connect().catch((error) => {
      connecting = undefined;
      throw error;
    });
    return connecting;
  }

  return {
    server,
    transport: { ...transport, eval: (...request) => connectOnce().then(() => transport.eval(...request)) },
    ready: async () => void (await withTimeout(timeout + CONNECT_MARGIN, connectOnce())),
    database: db.databaseName,
    command: async <Reply>(command: object, database?: string) =>
      withTimeout(timeout, client.db(database).command(command) as Promise<Reply>),
    close: () => void client.close().catch(() => {}),
  };
}
