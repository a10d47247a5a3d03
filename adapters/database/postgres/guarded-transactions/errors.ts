/** The SQLSTATE with which the guard fails outside a transaction. */
export const NO_TRANSACTION_CODE = "HF002";

/** The code of a statement that was not sent because its transaction has ended. Applications rely on both values. */
export const TRANSACTION_ENDED_CODE = "HF002";

/** The SQLSTATE of every statement that follows a failed one in its transaction. */
export const ABORTED_CODE = "25P02";

/** Whether a statement only failed because of an earlier error, which postgres.js and Knex then report instead. */
export function isFollowUpError(error: unknown): boolean {
  const { code, message } = Object(error);
  if (code === ABORTED_CODE) return true;
  return typeof message === "string" && message.startsWith("Transaction query already complete");
}

/** The error for a statement that would run unguarded. */
export function transactionEndedError(): Error {
  const message =
    "This transaction has ended. Await every statement inside the callback and remove any COMMIT or ROLLBACK, or run the statements under the lock without transaction().";
  return Object.assign(new Error(message), { code: TRANSACTION_ENDED_CODE });
}

export function rolledBackError(options?: { cause: unknown }): Error {
  return new Error(
    "PostgreSQL rolled the transaction back because a statement in it failed. Await every statement, and do not catch that error inside the callback. To continue after an error, run that statement in a savepoint.",
    options,
  );
}

const HOW_TO_ROLL_BACK = "Throw an error to roll back, or use a savepoint to undo only some statements.";

export function ownRollbackError(): Error {
  return new Error(
    `A ROLLBACK in the callback undid the whole transaction, so nothing was committed. PostgreSQL ignores a nested BEGIN. ${HOW_TO_ROLL_BACK}`,
  );
}

export function unguardedError(): Error {
  return new Error(
    `A COMMIT or ROLLBACK in the callback's SQL ended the guarded transaction, and what followed it ran unguarded. Some writes may be committed, so check them before you retry. Remove that statement, or run that SQL under the lock without transaction(). ${HOW_TO_ROLL_BACK} RESET ALL also causes this error, but then everything was rolled back. Reset each setting by name instead.`,
  );
}

export function noPromiseError(): Error {
  return new Error(
    "The callback returned no promise, so the transaction was rolled back. With Knex, return the chain of statements, or await them in an async callback.",
  );
}

export function idleTimeoutError(ttl: number, cause: unknown): Error {
  return new Error(
    `The transaction lost its connection, probably because it was idle for the lease's TTL (${ttl} ms). Call slow services before the transaction, or increase "ttl".`,
    { cause },
  );
}
