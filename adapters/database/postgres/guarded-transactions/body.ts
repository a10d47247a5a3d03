// What the code for each client passes to the sequence that all of them share.

/** Runs SQL on the transaction's connection. */
export type RunSql = (text: string) => PromiseLike<unknown>;

/** The ways in which clients differ at the end of a transaction. */
export interface ClientTraits {
  /** Whether the callback has ended the transaction through a method of its client. */
  hasEnded?(): boolean;
  /** The error that the callback has passed to its client's rollback, if any. */
  getRollbackError?(): unknown;
  /** Set if the client rethrows the callback's error even after a failed rollback, or one that the application derives. */
  keepsCallbackError?: true;
  /** Set if the client's users expect a callback that returns no promise to keep its transaction open. */
  needsPromise?: true;
  /** Opens a nested transaction for the callback, if the client needs one. */
  runNested?(work: TransactionBody): Promise<unknown>;
}

/** Runs inside a transaction. */
export type TransactionBody = (tx: unknown, run: RunSql, traits?: ClientTraits) => Promise<unknown>;
