// A callback may return an array of statements, which some clients send only when they are awaited.

/** The type of `awaitStatements`. An array of rows stays as it is, with members such as the `count` of postgres.js. */
export type ResultOf<Returned> = Returned extends readonly (infer Item)[]
  ? unknown extends Item
    ? Returned
    : [Extract<Item, PromiseLike<unknown>>] extends [never]
      ? Returned
      : { -readonly [Index in keyof Returned]: Awaited<Returned[Index]> }
  : Returned;

/** Nothing is assignable to this while `Type` depends on a type parameter, so the next overload applies. */
export type UnlessGeneric<Type> = [Type] extends [never] ? never : unknown;

/** Resolves an array of statements to their results, and any other value to itself. */
export async function awaitStatements(returned: unknown): Promise<unknown> {
  const result = await returned;
  return Array.isArray(result) && result.some(isThenable) ? Promise.all(result) : result;
}

/** Whether awaiting this value waits for the callback's work. An empty array is what `map` returns for no work. */
export function isAwaitable(returned: unknown): boolean {
  if (!Array.isArray(returned)) return isThenable(returned);
  return returned.length === 0 || returned.some(isThenable);
}

/** A query builder is no promise, and the global `Promise` may have been replaced. */
function isThenable(value: unknown): boolean {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}
