/** Assertions that depend neither on a runtime nor on a second copy of the library. */
export function ok(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(message);
}

export function equal(actual: unknown, expected: unknown, what: string): void {
  ok(Object.is(actual, expected), `${what}: expected ${String(expected)}, got ${String(actual)}`);
}

/** Returns the error that a call throws or rejects with, and fails if there is none. */
export async function refusal(call: () => unknown, what: string): Promise<Error & { code?: string }> {
  let value: unknown;
  try {
    value = await call();
  } catch (error) {
    return error as Error;
  }
  throw new Error(`${what}: expected an error, got ${String(value)}`);
}

/** Polls until `ask` returns an empty string or `ms` have passed, and returns the last result. */
export async function settled(ask: () => Promise<string>, ms: number): Promise<string> {
  const deadline = Date.now() + ms;
  for (;;) {
    const answer = await ask();
    if (answer === "" || Date.now() >= deadline) return answer;
    await new Promise((resolve) => setTimeout(resolve, 40));
  }
}
