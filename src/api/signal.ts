/**
 * The members of `AbortSignal` that holdfast uses, for projects whose type definitions do not include `AbortSignal`.
 */
export interface AbortSignalLike {
  /** Whether the signal has been aborted. */
  readonly aborted: boolean;
  /**
   * The abort reason, or `undefined` if the signal has not been aborted. For a lost lease, it is a `LockLostError`.
   */
  readonly reason: unknown;
  /** Throws the abort reason if the signal has been aborted. */
  throwIfAborted(): void;
  /** Adds a listener that is called when the signal aborts. It is not called if the signal has already been aborted. */
  addEventListener(type: "abort", listener: () => void): void;
  /** Removes a listener. */
  removeEventListener(type: "abort", listener: () => void): void;
}

// The published declarations add an empty global `AbortSignal` interface. If it is still empty after declaration
// merging, the project has no real one. Checking `typeof globalThis` would miss Cloudflare's, which is declared as a
// class.
/** The platform's `AbortSignal`, or {@link AbortSignalLike} if your type definitions do not include it. */
export type Signal = object extends AbortSignal ? AbortSignalLike : AbortSignal;
