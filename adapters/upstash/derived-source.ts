/** Derives each script's source only once. A new string would have its kilobytes hashed for every lookup. */
export function deriveOnce(derive: (source: string) => string): (source: string) => string {
  const derivedBySource = new Map<string, string>();
  return (source) => {
    const derived = derivedBySource.get(source) ?? derive(source);
    derivedBySource.set(source, derived);
    return derived;
  };
}
