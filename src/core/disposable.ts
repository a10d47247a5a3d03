/**
 * Returns the properties that make an object work with `await using`. Supabase's Deno 2.1 has no native `await using`.
 * Where `Symbol.asyncDispose` is missing too, esbuild compiles it to a registered symbol instead. The first key is then
 * "undefined", which is also what an explicit `lease[Symbol.asyncDispose]()` looks up.
 */
export function asyncDisposeMembers<Dispose>(dispose: Dispose): { [Symbol.asyncDispose]: Dispose } {
  const compiledKey: symbol = Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose");
  return { [Symbol.asyncDispose]: dispose, [compiledKey]: dispose };
}

export type Dispose = () => Promise<void>;

/**
 * The same properties as accessors. A declaration reads them when its block begins, so `getDisposal` learns of that.
 * They can still be assigned, as by a test's spy.
 */
export function asyncDisposeAccessors<Owner>(getDisposal: (owner: Owner) => Dispose): PropertyDescriptorMap {
  function dispose(this: Owner): Promise<void> {
    return getDisposal(this)();
  }

  return asyncDisposeMembers({
    configurable: true,
    get(this: Owner | undefined) {
      // Vitest's `spyOn` calls a getter without its object.
      return this ? getDisposal(this) : dispose;
    },
    set(value: unknown) {
      Object.defineProperties(this, asyncDisposeMembers({ value, writable: true, configurable: true }));
    },
  });
}
