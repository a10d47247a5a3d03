import type { LockSnapshot, Locks } from "holdfast";
import { DATABASES, isDatabase, type Server } from "./connect/servers.ts";

export const isInUse = ({ held, kept }: LockSnapshot): boolean => held || kept;

export const hasWildcard = (name: string): boolean => name.includes("*");

/** All locks under the prefix, sorted by name. */
export async function listAll(locks: Locks): Promise<LockSnapshot[]> {
  const found: LockSnapshot[] = [];
  for await (const snapshot of locks.list()) found.push(snapshot);
  return found.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Whether a name matches a pattern in which `*` stands for any text. Unlike a RegExp, this never backtracks. */
export function matchesPattern(pattern: string, name: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return name === pattern;

  let end = first.length;
  for (const part of parts) {
    const start = name.indexOf(part, end);
    if (start < 0) return false;
    end = start + part.length;
  }
  return name.startsWith(first) && name.slice(end).endsWith(last);
}

/**
 * Returns the locks that each name refers to. `*` is valid in a lock name, so a name is only treated as a pattern while
 * no lock with exactly that name is in use. A pattern without matches is reported as one free lock.
 */
export async function lookUp(locks: Locks, names: readonly string[]): Promise<LockSnapshot[][]> {
  let listing: Promise<LockSnapshot[]> | undefined;
  return Promise.all(
    names.map(async (name) => {
      const exact = await locks.query(name);
      if (isInUse(exact) || !hasWildcard(name)) return [exact];

      listing ??= listAll(locks);
      const matching = (await listing).filter((lock) => matchesPattern(name, lock.name));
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
