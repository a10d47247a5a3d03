import type { Query } from "./clients.ts";
import { type Dialect, lockOf, rowKeyOf } from "./dialect.ts";
import type { Change, Row } from "./draft.ts";
import { explained, isBusy, isMadeByAnother, isMissing, notMade } from "./errors.ts";

/** How often a statement or a step is tried while others are in its way. */
export const TRIES = 30;

/** For how long a statement is retried, in milliseconds. Each try of better-sqlite3 may block the process for 5 s. */
const BUSY_LIMIT = 1500;

/** One new row in so many also deletes up to a hundred old ones. */
const SWEEP = 16;

export function pause(tries: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.random() * Math.min(100, 2 ** tries)));
}

/** The table of the locks, with a row for each name. Each statement stands alone, so poolers and HTTP drivers work. */
export class Table {
  readonly #query: Query;
  readonly #dialect: Dialect;

  constructor(query: Query, dialect: Dialect) {
    this.#query = query;
    this.#dialect = dialect;
  }

  /** Resolves to nothing if there is no table. */
  async read(lock: string): Promise<Row | undefined> {
    const rows = await this.#send<Row>(this.#dialect.read, [rowKeyOf(lock)]);
    return rows?.[0];
  }

  /** Resolves to nothing if the row has changed since it was read. */
  async write(lock: string, change: Change): Promise<"written" | "guarded" | undefined> {
    const rows = await this.#send<{ outcome?: "written" | "guarded" }>(...this.#dialect.write(rowKeyOf(lock), change));
    // Awaited, as the client may be closed after this step. If it fails, a later row tries again.
    if (!change.from && Math.random() * SWEEP < 1) await this.#query(this.#dialect.sweep, []).catch(() => {});
    return rows?.[0]?.outcome;
  }

  /** Whether it ended the guarded transaction of a frozen client. A user who may not do that goes on waiting. */
  async endFrozen(lock: string): Promise<boolean> {
    const text = this.#dialect.endFrozen;
    return !!text && (await this.#query(text, [rowKeyOf(lock)]).catch(() => [])).length > 0;
  }

  /** The keys of the locks under a prefix. */
  async list(prefix: string): Promise<string[]> {
    const rows = await this.#send<{ key: string }>(this.#dialect.list, [rowKeyOf(prefix)]);
    return (rows ?? []).map(({ key }) => lockOf(key));
  }

  async create(): Promise<undefined> {
    try {
      for (const text of this.#dialect.create) await this.#retryWhileBusy(text, []);
    } catch (error) {
      if (!isMadeByAnother(error)) throw notMade(error, this.#dialect.schema);
    }
  }

  /** Resolves to the rows, or to nothing if there is no table. */
  async #send<T>(text: string, values: string[]): Promise<T[] | undefined> {
    try {
      return (await this.#retryWhileBusy(text, values)) as T[];
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw explained(error);
    }
  }

  async #retryWhileBusy(text: string, values: string[]): Promise<unknown[]> {
    const began = Date.now();
    for (let tries = 0; ; tries++) {
      try {
        return await this.#query(text, values);
      } catch (error) {
        if (!isBusy(error) || tries === TRIES || Date.now() - began > BUSY_LIMIT) throw error;
        await pause(tries);
      }
    }
  }
}
