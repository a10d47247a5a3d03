import { LockOptionsError } from "../../src/api/errors.ts";
import type { SharedLease } from "../../src/api/lease.ts";
import { behind } from "../../src/core/lease-handle.ts";
import { rejectOption } from "../../src/core/settings.ts";
import { limitOf } from "../../src/redis/token.ts";
import type { Change } from "./draft.ts";

/** A text and its values. All values are texts, as drivers differ in how they send large numbers. */
export type Statement = [text: string, values: string[]];

/** What a guard has to know of a lease. */
export interface Guarded {
  /** The keys of its rows, in one order for all callers. */
  keys: string[];
  name: string;
  names: readonly string[];
  fence: number;
  ttl: number;
}

/** The SQL of one kind of database, for one table. */
export interface Dialect {
  /** Makes the table, for people to run. */
  schema: string;
  /** Make the table on first use. */
  create: string[];
  /** Takes a key. Returns one `Row`, also if the table has none. */
  read: string;
  /** Returns an `outcome`: "written", or "guarded" if a guarded transaction is open. Otherwise the row has changed. */
  write(key: string, change: Change): Statement;
  /** Takes a prefix. Returns each `key` under it that is taken. */
  list: string;
  /** Deletes up to a hundred rows that have expired. */
  sweep: string;
  /** Takes the key of a free lock. Ends its guarded transactions whose client froze within a statement: a row for each. */
  endFrozen?: string;
  guard(guarded: Guarded): string;
}

/** PostgreSQL stores no NUL in a text. */
export const rowKeyOf = (lock: string): string => lock.replace(/[%\0]/g, encodeURIComponent);
export const lockOf = (rowKey: string): string => rowKey.replace(/%(25|00)/g, decodeURIComponent);

/** For a text within a statement: no quote, `?` or `$1` of a name may reach a client's parser. */
export const hexOf = (text: string): string =>
  Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");

export const quoted = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(", ");

export function guardedBy(lease: SharedLease): Guarded {
  const leased = behind(lease);
  if (typeof lease?.release !== "function") rejectOption("lease", lease, "a lease from request, acquire or restore");
  if (!leased)
    throw new LockOptionsError(
      "This is not a lease of this copy of holdfast. Load all of it by import, or all by require.",
    );
  // The other stores can grant the lock without this one.
  if (leased.isOfQuorum)
    throw new LockOptionsError("The guard cannot check a lease of a quorum. Take the lock in this database alone.", {
      lockName: lease.name,
    });
  // All holders have one fence, so a late one would pass although another has taken its place.
  const limit = limitOf(leased.token);
  if (limit > 1 && limit < Infinity)
    throw new LockOptionsError(
      'The guard cannot enforce a limit. Take the lock alone, or with mode: "shared" and no limit.',
      { lockName: lease.name },
    );
  const { name, names = [name], fence } = lease;
  const prefix = leased.keys.lock.slice(0, -leased.keys.name.length);
  return { keys: names.map((each) => rowKeyOf(prefix + each)).sort(), name, names, fence, ttl: leased.ttl };
}
