import { SharedState } from "../../support/shared-state.ts";
import { createMethodCheck } from "../query.ts";
import type { Driver, Result, Session } from "./client.ts";

/** The part of a pooled mysql2 connection that the adapter uses, in its callback form. */
interface PoolConnection {
  query(options: object, callback: (error: unknown, result: Result) => void): unknown;
  release(): void;
  destroy(): void;
  stream?: { destroy(): void };
}

/** The part of a mysql2 pool that the adapter uses, in its callback form. */
interface Mysql2Pool {
  config: { connectionLimit: number; connectionConfig: { database?: string } };
  getConnection(callback: (error: unknown, connection: PoolConnection) => void): void;
  on(event: "connection" | "release" | "enqueue", listener: (connection: PoolConnection) => void): unknown;
}

/** Overrides the options of the pool that change a result. Every value is read as UTF-8, whatever the character set. */
const PLAIN_ROWS = {
  rowsAsArray: false,
  nestTables: false,
  typeCast: (field: { buffer(): Uint8Array | null }) =>
    new TextDecoder("utf-8", { ignoreBOM: true }).decode(field.buffer() ?? undefined),
};

/** How many connections a pool without a limit is assumed to hold. This is the server's default `max_connections`. */
const UNLIMITED_POOL_CAPACITY = 151;

/** One for each pool, so that listeners do not accumulate if many transports share it. */
const DRIVERS = /* @__PURE__ */ new SharedState<Driver>("holdfast.mysql2Driver");

/** Returns the driver, if the client is a pool from mysql2 or mysql2/promise. */
export function mysql2DriverOf(client: unknown): Driver | undefined {
  const pool = [client, Object(client).pool].find((each) =>
    createMethodCheck(each)("getConnection", "promise", "escapeId"),
  );
  if (!pool) return undefined;

  return DRIVERS.getOrCreate(pool, () => new WatchedPool(pool));
}

/**
 * Knows which connections the application has used. Asking the server whether a transaction is open takes a round trip,
 * which a pool that is dedicated to the locks can save. Also knows which connections are older than the last failure.
 */
class WatchedPool implements Driver {
  readonly database: string | undefined;
  readonly connections: number;
  readonly #pool: Mysql2Pool;
  /** How many connections the pool can hold. */
  readonly #capacity: number;
  #untouched = new WeakSet<PoolConnection>();
  #releasing: PoolConnection | undefined;
  /** The connections that the pool has announced since the last failure. */
  #recent = new WeakSet<PoolConnection>();
  /**
   * How many connections from before that failure may remain. Without this bound, replacing them would never end if no
   * new one is recognized, as when a `Proxy` wraps each connection, or the application has removed our listener.
   */
  #oldConnectionsLeft = 0;

  constructor(pool: Mysql2Pool) {
    const { connectionConfig, connectionLimit } = pool.config;
    const hasLimit = connectionLimit > 0 && connectionLimit < Infinity;
    this.database = connectionConfig.database;
    this.connections = connectionLimit || 10;
    this.#pool = pool;
    this.#capacity = hasLimit ? connectionLimit : UNLIMITED_POOL_CAPACITY;

    pool.on("connection", (connection) => this.#recent.add(connection));
    pool.on("release", (connection) => {
      if (connection === this.#releasing) this.#untouched.add(connection);
      else this.#untouched.delete(connection);
    });
    // A caller that has to wait gets its connection directly from the last user, without a "release" event.
    pool.on("enqueue", () => {
      this.#untouched = new WeakSet();
    });
  }

  checkOut(): Promise<Session> {
    return new Promise((resolve, reject) => {
      this.#pool.getConnection((error, connection) => {
        if (error) return reject(error);
        if (!this.#mayBeOld(connection)) return resolve(this.#sessionOf(connection));
        this.#replace(connection);
        resolve(this.checkOut());
      });
    });
  }

  #sessionOf(connection: PoolConnection): Session {
    return {
      connection,
      isUntouched: this.#untouched.delete(connection),
      send: (sql) =>
        new Promise((resolve, reject) => {
          connection.query({ sql, ...PLAIN_ROWS }, (error, result) => (error ? reject(error) : resolve(result)));
        }),
      release: (state) => this.#release(connection, state),
      replace: () => this.#replace(connection),
    };
  }

  /** Closes a connection. The older ones follow when they are next used, because each could cost another timeout. */
  #replace(connection: PoolConnection): void {
    const isNewFailure = !this.#mayBeOld(connection);
    if (isNewFailure) {
      this.#recent = new WeakSet();
      this.#oldConnectionsLeft = this.#capacity;
    }

    this.#oldConnectionsLeft--;
    connection.destroy();
    // That only half-closes the socket, which keeps the process alive if the server never responds.
    connection.stream?.destroy();
  }

  #mayBeOld(connection: PoolConnection): boolean {
    return this.#oldConnectionsLeft > 0 && !this.#recent.has(connection);
  }

  #release(connection: PoolConnection, { isClean }: { isClean: boolean }): void {
    if (isClean) this.#releasing = connection;
    connection.release();
    this.#releasing = undefined;
  }
}
