/** Wraps a function of the application or of an adapter, whose error must not interrupt the operation that calls it. */
export function withErrorsIgnored<Args extends unknown[]>(
  callback: (...args: Args) => unknown,
): (...args: Args) => void {
  return async (...args) => {
    try {
      await callback(...args);
    } catch {}
  };
}
