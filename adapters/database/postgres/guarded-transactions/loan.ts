import { ownRollbackError, rolledBackError, transactionEndedError } from "./errors.ts";
import { STILL_GUARDED } from "./guard-sql.ts";

/** `command` says what PostgreSQL did. It is "ROLLBACK" for the COMMIT of a transaction in which a statement failed. */
export interface Reply {
  command?: string;
}

/** A tracer may add comments around the statement. */
const COMMENTS = String.raw`(?:\s|/\*(?:(?!\*/)[^])*\*/|--.*(?:\n|$))*`;
const createPattern = (statement: string): RegExp => new RegExp(`^${COMMENTS}(?:${statement})${COMMENTS}$`, "i");

/** The check before the commit reports any other statement that ends a transaction. */
const COMMIT = /* @__PURE__ */ createPattern("commit");
const ROLLBACK = /* @__PURE__ */ createPattern("(?:rollback|abort)(?: work| transaction)?;?");

export const isCommit = (text: string): boolean => COMMIT.test(text);
const isRollback = (text: string): boolean => ROLLBACK.test(text);

/**
 * One transaction's use of a pooled connection. When one branch of a Promise.all fails, the others continue, and their
 * statements would run unguarded, or in the transaction of the connection's next user.
 */
export class Loan {
  #state: "open" | "ending" | "ended" = "open";
  #isReturned = false;
  #hasCommitted = false;
  /** Why the transaction must not resolve. PostgreSQL confirms a COMMIT even if it has nothing left to commit. */
  #failure: { error: unknown } | undefined;

  /** Whether PostgreSQL has confirmed a commit or a rollback. */
  get hasEnded(): boolean {
    return this.#state === "ended";
  }

  /** Lends the connection until the transaction settles, and rejects unless every statement was committed. */
  async run(transaction: () => Promise<unknown>): Promise<unknown> {
    try {
      const result = await transaction();
      if (this.#failure) throw this.#failure.error;
      return result;
    } finally {
      this.#isReturned = true;
    }
  }

  /** Whether the statement can go straight to the connection. Give any other to `intercept`. */
  allows(text: string): boolean {
    return this.#state === "open" && !isCommit(text) && !isRollback(text);
  }

  /** Handles the statement that ends the transaction, and all later ones. */
  async intercept(text: string, send: () => Promise<Reply>): Promise<Reply> {
    if (this.#isReturned) return this.#respondWithoutSending(text);
    if (this.#state === "open") return isCommit(text) ? this.#commit(send) : this.#rollBack(send);
    if (!isCommit(text) && !isRollback(text)) throw this.refuse(text);

    // Test helpers that turn transactions into savepoints need a COMMIT or ROLLBACK for each BEGIN.
    return this.#end(send);
  }

  /** Returns the error for a statement that is not sent. The transaction rejects even if the callback catches it. */
  refuse(text: string): Error {
    const error = transactionEndedError();
    if (!text.includes(STILL_GUARDED)) this.#failure ??= { error };
    return error;
  }

  async #commit(send: () => Promise<Reply>): Promise<Reply> {
    try {
      const reply = await this.#end(send);
      // A test helper may have turned the COMMIT into a RELEASE.
      if (reply.command === "ROLLBACK") this.#failure = { error: rolledBackError() };
      else this.#hasCommitted = true;
      return reply;
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  /** A client only rolls back if it is going to reject, so `run` only reports a ROLLBACK of the callback. */
  #rollBack(send: () => Promise<Reply>): Promise<Reply> {
    this.#failure = { error: ownRollbackError() };
    return this.#end(send);
  }

  async #end(send: () => Promise<Reply>): Promise<Reply> {
    this.#state = "ending";
    const reply = await send();
    this.#state = "ended";
    return reply;
  }

  #respondWithoutSending(text: string): Reply {
    // A catch block rolls back out of habit, and a rejection would replace the error that it handles.
    if (isRollback(text)) return createEmptyReply("ROLLBACK");
    if (isCommit(text) && this.#hasCommitted) return createEmptyReply("COMMIT");
    throw transactionEndedError();
  }
}

function createEmptyReply(command: string): Reply & Record<string, unknown> {
  return { command, rowCount: null, rows: [], fields: [] };
}

/** Replaces methods for one user of a connection, and leaves the connection itself unchanged. */
export function withMethods<Connection extends object>(
  connection: Connection,
  methods: Partial<Record<keyof Connection, unknown>>,
): Connection {
  function get(_: unknown, key: string | symbol): unknown {
    const member: unknown = Reflect.get(Object.hasOwn(methods, key) ? methods : connection, key);
    // Methods are bound to the connection because the proxy lacks its private fields.
    return typeof member === "function" ? member.bind(connection) : member;
  }

  return new Proxy<Connection>(connection, { get });
}
