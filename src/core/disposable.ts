/**
 * Returns the properties that make an object work with `await using`. Before Node.js 24, a `vm` context has no
 * `Symbol.asyncDispose`, and esbuild compiles `await using` to a registered symbol instead. The first key is then
 * "undefined", which is also what an explicit `lease[Symbol.asyncDispose]()` looks up.
 */
export function asyncDisposeMembers<Dispose>(dispose: Dispose): { [Symbol.asyncDispose]: Dispose } {
  const compiledKey: symbol = Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose");
  return { [Symbol.asyncDispose]: dispose, [compiledKey]: dispose };
}
