import type { Locks } from "../../src/index.ts";

/** The names that `list()` yields. */
export async function namesOf(locks: Locks): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of locks.list()) names.push(name);
  return names;
}
