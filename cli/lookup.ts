import type { LockSnapshot, Locks } from "holdfast";
import { DATABASES, isDatabase, type Server } from "./connect/servers.ts";

export const isInUse = ({ held, kept }: LockSnapshot): boolean => held || kept;

export const hasWildcard = (name: string): boolean => name.includes("*");

/** The matching locks under the prefix, sorted by name. */
export async function listSorted(locks: Locks, pattern = "*"): Promise<LockSnapshot[]> {
  const found = await Array.fromAsync(locks.list(pattern));
  return found.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns the locks that each name refers to. `*` is valid in a lock name, so a name is only treated as a pattern while
 * no lock with exactly that name is in use. A pattern without matches is reported as one free lock.
 */
export async function lookUp(locks: Locks, names: readonly string[]): Promise<LockSnapshot[][]> {
  return Promise.all(
    names.map(async (name) => {
      const exact = await locks.query(name);
      if (isInUse(exact) || !hasWildcard(name)) return [exact];

      const matching = await listSorted(locks, name);
      return matching.length > 0 ? matching : [exact];
    }),
  );
}

/** Says where the CLI looked, because an empty result often means the wrong prefix, table or server. */
export function describeSearchScope(prefix: string, servers: readonly Server[]): string {
  const [{ kind, table, from }] = servers as [Server];
  const inTable = isDatabase(kind) ? ` in ${table ?? DATABASES[kind].table}` : "";
  const labels = servers.map(({ label }) => label).join(", ");
  return `under the prefix ${JSON.stringify(prefix)}${inTable} on ${labels} (from ${from})`;
}
