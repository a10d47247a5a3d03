/**
 * Returns the properties that make an object work with `await using`. Supabase's Deno 2.1 has no native `await using`.
 * Where `Symbol.asyncDispose` is missing too, esbuild compiles it to a registered symbol instead. The first key is then
 * "undefined", which is also what an explicit `lease[Symbol.asyncDispose]()` looks up.
 */
export function asyncDisposeMembers<Dispose>(dispose: Dispose): { [Symbol.asyncDispose]: Dispose } {
  const compiledKey: symbol = Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose");
  return { [Symbol.asyncDispose]: dispose, [compiledKey]: dispose };
}
