/**
 * Another caller's computation failed while this caller waited for it. Only with `onFailure: "fail"`. It is not a
 * `LockError`, as the lock worked. `cause` is the other caller's error, if both shared a wait in one process.
 */
export class SingleFlightError extends Error {
  /** The name of the class, which is printed in front of the message. */
  override readonly name = "SingleFlightError";
  /** Tells this error from others, across copies of the package. */
  readonly code = "FAILED";
  /** The name of the flight, without the prefix. */
  readonly lockName: string;

  /** @internal Made by the library alone. */
  constructor(lockName: string, options?: { cause?: unknown }) {
    super(`Another caller failed to compute ${JSON.stringify(lockName)}.`, options);
    this.lockName = lockName;
  }
}
