/** The part of a pooled mysql2 connection that the adapter uses, in its callback form. */
export interface PoolConnection {
  query(options: object, callback: (error: unknown, result: unknown) => void): unknown;
  release(): void;
  destroy(): void;
  stream?: { destroy(): void };
}

/** The part of a mysql2 pool that the adapter uses, in its callback form. */
export interface Mysql2Pool {
  config: { connectionLimit: number; connectionConfig: { database?: string } };
  getConnection(callback: (error: unknown, connection: PoolConnection) => void): void;
  on(event: "connection" | "release" | "enqueue", listener: (connection: PoolConnection) => void): unknown;
}

export interface Checkout {
  connection: PoolConnection;
  /** Whether nobody else can have used the connection since we returned it with `release`. */
  isUntouched: boolean;
}

/** One for each pool, so that listeners do not accumulate if many transports share it. */
const watched = new WeakMap<Mysql2Pool, WatchedPool>();

/**
 * Knows which connections the application has used. Asking the server whether a transaction is open takes a round trip,
 * which a pool that is dedicated to the locks can save. Also knows which connections are older than the last failure.
 */
export class WatchedPool {
  readonly #pool: Mysql2Pool;
  #untouched = new WeakSet<PoolConnection>();
  #releasing: PoolConnection | undefined;
  /** The connections that were opened since one had to be replaced. Undefined until then. */
  #recent: WeakSet<PoolConnection> | undefined;

  static of(pool: Mysql2Pool): WatchedPool {
    const known = watched.get(pool) ?? new WatchedPool(pool);
    watched.set(pool, known);
    return known;
  }

  private constructor(pool: Mysql2Pool) {
    this.#pool = pool;
    pool.on("connection", (connection) => this.#recent?.add(connection));
    pool.on("release", (connection) => {
      if (connection === this.#releasing) this.#untouched.add(connection);
      else this.#untouched.delete(connection);
    });
    // A caller that has to wait gets its connection directly from the last user, without a "release" event.
    pool.on("enqueue", () => {
      this.#untouched = new WeakSet();
    });
  }

  async checkOut(): Promise<Checkout> {
    for (;;) {
      const checkout = await new Promise<Checkout>((resolve, reject) => {
        this.#pool.getConnection((error, connection) =>
          error ? reject(error) : resolve({ connection, isUntouched: this.#untouched.delete(connection) }),
        );
      });
      if (this.#isRecent(checkout.connection)) return checkout;
      this.replace(checkout.connection);
    }
  }

  /** Closes a connection. The older ones follow when they are next used, because each could cost another timeout. */
  replace(connection: PoolConnection): void {
    if (this.#isRecent(connection)) this.#recent = new WeakSet();
    connection.destroy();
    // That only half-closes the socket, which keeps the process alive if the server never responds.
    connection.stream?.destroy();
  }

  #isRecent(connection: PoolConnection): boolean {
    return this.#recent?.has(connection) ?? true;
  }

  /** Returns a connection whose session is known to commit each statement. */
  release(connection: PoolConnection): void {
    this.#releasing = connection;
    connection.release();
    this.#releasing = undefined;
  }
}
