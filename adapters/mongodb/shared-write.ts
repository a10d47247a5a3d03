// The `update` command that several steps share. See "Sharing in MongoDB" in docs/internals/row-stores.md.
import type { Outcome, Write } from "../row-store/store.ts";
import type { ClusterTime } from "./last-write.ts";

/** A lock's new document, and the filter that the stored one must match. */
export interface Replacement {
  unchanged: { version: number; reservedAt: number };
  document: object;
}

export interface UpdateResponse {
  /** How many documents were matched or inserted. */
  n: number;
  upserted?: { index: number }[];
  writeErrors?: { index: number }[];
  operationTime?: ClusterTime;
}

/**
 * The response does not tell which update has matched nothing, so a mismatch must fail. The upsert of a new document
 * fails if that exists, and that of an existing one fails because it would change `_id`.
 */
export function buildUpdate(_id: Uint8Array, { unchanged, document }: Replacement): object {
  const neverInsert = unchanged.version ? { $setOnInsert: { _id: "conflict" } } : {};
  return { q: { _id, ...unchanged }, u: { $set: document, ...neverInsert }, upsert: true };
}

/** Returns undefined unless the response accounts for every write. */
export function outcomesOf(
  writes: Write[],
  { n, upserted = [], writeErrors = [] }: UpdateResponse,
): Outcome[] | undefined {
  if (n + writeErrors.length !== writes.length) return undefined;

  const unexpected = upserted.filter(({ index }) => writes[index]?.change.from.version);
  const conflicts = new Set([...writeErrors, ...unexpected].map(({ index }) => index));
  return writes.map((_, index) => (conflicts.has(index) ? "conflict" : "written"));
}
