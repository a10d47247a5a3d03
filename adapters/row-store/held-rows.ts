import { RECORD_PREFIX } from "../../src/protocol/keys.ts";
import { LOCK_ENTRY_PREFIX, RECEIPTS_PREFIX } from "./draft.ts";
import { type Change, NOT_RESERVED, type Row } from "./row.ts";

/** Bounds the memory for locks that are never released. Forgetting one only costs a read. */
const MAX_ROWS = 10_000;

/** The entries that the row of an uncontended exclusive lock can have. */
const UNCONTENDED_PREFIXES: readonly string[] = [LOCK_ENTRY_PREFIX, RECORD_PREFIX, RECEIPTS_PREFIX];

/**
 * Remembers the last write to each uncontended exclusive lock, so that its release needs no read. The release is still
 * conditional on the row, so nothing here has to be up to date.
 */
export class HeldRows {
  /** `until` is when the lock expires at the earliest, by `Date`, which unlike other clocks counts during a suspend. */
  readonly #rows = new Map<string, { row: Row; until: number }>();

  /** `readAt` is when the read of `from` was sent. */
  remember(lock: string, from: Row, { version, fence, expires, lives, state }: Change, readAt: number): void {
    this.#rows.delete(lock);
    if (!expires || Object.keys(state).some((prefix) => !UNCONTENDED_PREFIXES.includes(prefix))) return;

    if (this.#rows.size >= MAX_ROWS) this.#rows.clear();
    const row = { time: from.time, version, reservedAt: NOT_RESERVED, fence, lives, state };
    this.#rows.set(lock, { row, until: readAt + expires - from.time / 1000 });
  }

  /** Returns the row as it was written, with the time of that step, unless the lock may have expired since. */
  take(lock: string): Row | undefined {
    const { row, until = 0 } = this.#rows.get(lock) ?? {};
    this.#rows.delete(lock);
    return Date.now() < until ? row : undefined;
  }
}
