/**
 * Thrown with `onFailure: "fail"`, which is the default with `fresh`, when another caller's computation fails while
 * this caller is waiting for it, and by `cached` when that happens twice. It is not a `LockError`, because the lock
 * itself worked. If both callers shared a wait in the same process, `cause` is the other caller's error.
 */
export class SingleFlightError extends Error {
  /** The class name, which is printed before the message. */
  override readonly name = "SingleFlightError";
  /** Identifies this error, even across copies of the package. */
  readonly code = "FAILED";
  /** The name that was passed to `singleFlight` or `cached`, without the prefix. */
  readonly lockName: string;

  /** @internal Only the library constructs this error. */
  constructor(lockName: string, options?: { cause?: unknown }) {
    super(`Another caller failed to compute ${JSON.stringify(lockName)}.`, options);
    this.lockName = lockName;
  }

  /** @internal Makes `instanceof` accept errors from other copies of the package, such as a second bundle's. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return Object(value).name === "SingleFlightError" && Object(value).code === "FAILED";
  }
}
