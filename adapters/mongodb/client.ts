// Everything is sent with `db.command()`, which inherits no read concern, write concern or session from the application.
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { clientAdvice } from "../../src/backend/client-errors.ts";
import { formatError } from "../../src/backend/redact.ts";
import { withTimeLimit } from "../support/timers.ts";
import { driverClientOf } from "./driver-client.ts";
import { withAdvice } from "./errors.ts";
import { abortIfStuck } from "./late-commands.ts";

/** The part of the official driver's `Db` that the adapter uses. */
export interface MongoDatabase {
  /**
   * Runs a database command. If a wrapper also exposes the driver's `client`, `options` has an `AbortSignal`, so pass
   * it on without serializing it.
   */
  command(command: object, options?: object): Promise<unknown>;
}

/** The part of a Mongoose connection that the adapter uses. */
export interface MongooseConnection {
  /** The driver's database, once the connection has opened. */
  readonly db: MongoDatabase | undefined;
  /** Resolves when a connection attempt in progress has succeeded. */
  asPromise(): Promise<unknown>;
}

/** The fields that the adapter reads in the response to any command, or to `hello`. */
type ServerResponse = { operationTime?: unknown; isWritablePrimary?: boolean } | undefined;

/** How long a command may take, in milliseconds. The driver would wait on a silent connection for minutes. */
export const TIMEOUT = 10_000;

/** Overrides what a command does inherit from the client. */
const COMMAND_OPTIONS = {
  readPreference: "primary",
  raw: false,
  fieldsAsRaw: {},
  promoteValues: true,
  promoteLongs: true,
  useBigInt64: false,
};

/** Sends commands to the primary through the client that it was given. */
export class Client {
  readonly #client: MongoDatabase | MongooseConnection;
  /** Undefined until the server has been asked. */
  #isStandalone: boolean | undefined;
  /** Whether the last response had a cluster time. */
  #hadTime = false;

  constructor(client: MongoDatabase | MongooseConnection) {
    const { command, asPromise } = Object(client);
    if (typeof command !== "function" && typeof asPromise !== "function") {
      throw new TypeError(
        "mongodb() expects a Db from the mongodb package, or a Mongoose connection. Give the locks their own client: " +
          'new MongoClient(url, mongoClientOptions).db("app"), or ' +
          'await mongoose.createConnection(url, { ...mongoClientOptions, dbName: "app" }).asPromise().',
      );
    }
    this.#client = client;
  }

  async send<Response>(command: object): Promise<Response> {
    const response = await this.#runWithTimeLimit(command).catch((error) => Promise.reject(withAdvice(error)));

    // A standalone server sends no time. It can be converted to a replica set, and back.
    const hasTime = !!(response as ServerResponse)?.operationTime;
    if (hasTime) this.#isStandalone = false;
    else if (this.#hadTime) this.#isStandalone = undefined;
    this.#hadTime = hasTime;
    return response as Response;
  }

  async isStandalone(): Promise<boolean> {
    if (this.#isStandalone === undefined) {
      const { setName, msg } = await this.send<{ setName?: string; msg?: string }>({ hello: 1 });
      this.#isStandalone ??= !setName && msg !== "isdbgrid";
    }
    return this.#isStandalone;
  }

  async #runWithTimeLimit(command: object): Promise<unknown> {
    const controller = new AbortController();
    const response = this.#run(command, controller.signal);
    const settled = response.catch(() => {});

    try {
      await withTimeLimit(settled, TIMEOUT);
    } catch (timeoutError) {
      abortIfStuck(driverClientOf(this.#client), { settled, controller });
      throw timeoutError;
    }
    return response;
  }

  async #run(command: object, signal: AbortSignal): Promise<unknown> {
    const db = "asPromise" in this.#client ? await databaseOf(this.#client) : this.#client;
    const options = acceptsSignal(db, signal) ? { ...COMMAND_OPTIONS, signal } : COMMAND_OPTIONS;

    // Over a direct connection, the driver ignores the read preference and lets a secondary respond. It also
    // stays on a former primary after a switchover, which only replacing the application's client would fix.
    const isDirect = driverClientOf(db)?.options?.directConnection;
    if ("aggregate" in command && isDirect && !this.#isStandalone) {
      const hello = (await db.command({ hello: 1 }, options)) as ServerResponse;
      const hint = 'Connect to the whole replica set, without "directConnection"';
      if (!hello?.isWritablePrimary) throw new AdapterError("this server is not the primary", { hint });
    }
    return db.command(command, options);
  }
}

function acceptsSignal(db: MongoDatabase, signal: AbortSignal): boolean {
  // An application's wrapper may copy the options, and its commands are never aborted.
  if (!driverClientOf(db)) return false;

  // The driver calls this method, which polyfills lack.
  return "throwIfAborted" in signal;
}

async function databaseOf(connection: MongooseConnection): Promise<MongoDatabase> {
  if (!connection.db) await connection.asPromise().catch(throwFirstConnectError);
  if (!connection.db) {
    throw new AdapterError("Mongoose is not connected", {
      hint: "Open the connection that you passed to mongodb(), for example with openUri()",
    });
  }
  return connection.db;
}

/** Mongoose repeats the error of its first attempt forever. It is still retried, because the application may reopen it. */
function throwFirstConnectError(error: unknown): never {
  const hasOwnAdvice = withAdvice(error) !== error || clientAdvice(error);
  if (hasOwnAdvice) throw error;

  throw new AdapterError(formatError(error), {
    hint: "Check that it is running and the URL is correct. Mongoose does not retry its first connection, so await connection.asPromise() at startup",
  });
}
