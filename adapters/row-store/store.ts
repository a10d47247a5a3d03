// This folder runs a script's port on one versioned row per lock, in any database that implements `RowStore`.
import type { Change, Reservation, Row } from "./row.ts";
import type { Step } from "./step.ts";

export type StepResult = { reply: unknown } | { error: Error };

/** Only a store that has `whileBlocked` may report `blocked`. */
export type Outcome = "written" | "conflict" | "blocked";

/** A read that also tries to run one step in the same round trip. */
export interface FastPath {
  /** Set if it can share a statement with others of the same group. */
  readonly group?: "acquisitions" | "releases" | undefined;
}

/** A fast path either completes its step or returns the row. */
export type Found = Row | { reply: unknown };

export interface Write {
  readonly lock: string;
  readonly change: Change;
}

/**
 * Sends requests for different rows in one statement, and resolves to their results in order. A request without a
 * result is then sent alone, as all are if the database rejects the statement. Throws if the outcome is unknown.
 */
export type SendTogether<Request, Result> = (requests: Request[]) => Promise<(Result | undefined)[] | undefined>;

/** Where the rows are kept, one for each lock. Each method is atomic, and may be called again after a lost response. */
export interface RowStore {
  /** Whether a release must read its row before writing it, because a replica would accept the write. */
  readonly mustReadFirst?: boolean | undefined;
  /**
   * Reads a row and the store's time. A step that changes nothing replies from this read alone, so unless it is for an
   * inspection, it must not come from a replica or show a write that a failover could undo.
   */
  read(lock: string, options: { isInspection: boolean }): Promise<Row>;
  /** Reserves a row and reads it. Resolves to undefined if it is already reserved or does not exist. */
  reserve(lock: string, reservation: Reservation): Promise<Row | undefined>;
  /** Writes a row unless it has changed. Version 0 means that it must not exist. */
  write(lock: string, change: Change): Promise<Outcome>;
  /** Like `read`, but never for an inspection. */
  readonly readTogether?: SendTogether<string, Row> | undefined;
  /** Like `write`, for rows that are either all new or all existing. */
  readonly writeTogether?: SendTogether<Write, Outcome> | undefined;
  /** Lowers the number of rows that `writeTogether` gets. */
  readonly maxWritesTogether?: number;
  /** The keys of the held locks that start with a prefix. */
  list(prefix: string): Promise<string[]>;
  readonly fastPaths?: FastPaths;
  /** Takes over from a write that was `blocked`. Resolves to undefined if the steps must be retried. */
  whileBlocked?(attempt: BlockedAttempt): Promise<StepResult[] | undefined>;
}

export interface FastPaths {
  /** Returns undefined if the store has none for this step. */
  find(lock: string, step: Step): FastPath | undefined;
  run(path: FastPath): Promise<Found>;
  /** Gets paths of one group. */
  readonly runTogether: SendTogether<FastPath, Found>;
}

export interface BlockedAttempt {
  lock: string;
  steps: Step[];
  row: Row;
  /** Whether this attempt has reserved the row. */
  isReserved: boolean;
}
