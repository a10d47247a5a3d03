/** The row of one lock, as a step reads it. */
export interface Row {
  /** The database's time, in microseconds since 1970. */
  time: number;
  /** Grows with every write, and is 0 if the lock has no row. */
  version: number;
  /**
   * The reservation as it is stored: when it was made, in milliseconds since 1970, and negated if it is `preempting`. A
   * write resets it to `NOT_RESERVED`. Read it with `reservationTimeOf` and `isPreempted`.
   */
  reservedAt: number;
  /** The fencing token that guards compare with. 0 lets no guard pass. */
  fence: number;
  /** When the row may be deleted, in milliseconds since 1970, if the store reads that. */
  lives?: number;
  /** What Redis would store under each key of the lock, by key prefix. */
  state: State;
}

export type Entry = [value: string, expires: number];
export type State = Record<string, Entry>;

/** A write that succeeds only if the row still has the version and the reservation that were read. */
export interface Change {
  from: Pick<Row, "version" | "reservedAt" | "lives">;
  version: number;
  fence: number;
  /** When the lock expires and when the row may be deleted, in milliseconds since 1970. */
  expires: number;
  lives: number;
  state: State;
  /**
   * A `grant` gives the lock a new holder, so it is durable and an open guarded transaction blocks it. A `lazy` write may
   * be lost in a crash, because locks expire and waiters rejoin the queue.
   */
  kind: "grant" | "durable" | "lazy";
  messages: [channel: string, message: string][];
}

/** A `preempting` reservation replaces an `ordinary` one that is still active. */
export type Reservation = "ordinary" | "preempting";

/** How long a reservation lasts, in milliseconds. It is short because the process that made it may have died. */
export const RESERVATION_TTL = 1000;

export const NOT_RESERVED = 0;

/** What a step reads before the table exists, or on a sharded MongoDB, the database. Its write only creates that. */
export const ROW_WITHOUT_TABLE: Row = { time: 0, version: 0, reservedAt: NOT_RESERVED, fence: 0, state: {} };

export const HOUR = 3_600_000;

/** When the row was reserved, in milliseconds since 1970. */
export const reservationTimeOf = ({ reservedAt }: Pick<Row, "reservedAt">): number => Math.abs(reservedAt);

export const isPreempted = ({ reservedAt }: Row): boolean => reservedAt < 0;

export function isReserved(row: Row): boolean {
  if (row.reservedAt === NOT_RESERVED) return false;

  const age = row.time / 1000 - reservationTimeOf(row);
  // The age is negative if the database's clock was set back.
  return Math.abs(age) < RESERVATION_TTL;
}
