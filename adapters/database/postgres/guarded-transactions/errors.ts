/** The SQLSTATE with which the guard fails outside a transaction. */
export const NO_TRANSACTION_CODE = "HF002";

/** The code of a statement that was not sent because its transaction has ended. Applications rely on both values. */
export const TRANSACTION_ENDED_CODE = "HF002";

/** The error for a statement that would run unguarded. */
export function transactionEndedError(): Error {
  const message =
    "This transaction has ended. Await every statement inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";
  return Object.assign(new Error(message), { code: TRANSACTION_ENDED_CODE });
}

export function rolledBackError(options?: { cause: unknown }): Error {
  return new Error(
    "PostgreSQL rolled the transaction back because a statement in it failed. Do not catch that error inside the callback.",
    options,
  );
}

export function unguardedError(): Error {
  return new Error(
    "A COMMIT or ROLLBACK in the callback's SQL ended the guarded transaction, and what followed it ran unguarded. Remove it, or run that SQL under the lock without transaction().",
  );
}

export function idleTimeoutError(ttl: number, cause: unknown): Error {
  return new Error(
    `The transaction lost its connection, probably because it was idle for the lease's TTL (${ttl} ms). Call slow services before the transaction, or increase "ttl".`,
    { cause },
  );
}
