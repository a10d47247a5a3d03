// Reads and writes a lock's record, whose format src/protocol/formats.ts describes.

import {
  FENCE_LENGTH,
  FORCED_OUT,
  FULL_RECORD_LENGTH,
  LAST_GRANT,
  OLDER_ITEMS_LENGTH,
  RECORD_ITEM_LENGTH,
  SPENT,
} from "../../src/protocol/formats.ts";
import { ID_LENGTH, idOf } from "../../src/protocol/token.ts";
import type { Keyspace } from "./keyspace.ts";

/** An immutable copy of a record. Its methods take a token or just its ID. */
export class LockRecord {
  /** The last fencing token, or an empty string if the lock has no record. */
  readonly lastFence: string;
  readonly #items: string;

  constructor(lastFence: string, items: string) {
    this.lastFence = lastFence;
    this.#items = items;
  }

  get text(): string {
    return this.lastFence + this.#items;
  }

  /** Whether it may have evicted a token. */
  get isFull(): boolean {
    return this.#items.length >= FULL_RECORD_LENGTH;
  }

  /** Whether it is empty or starts with a timestamp and its grant, as `fast_grant` requires. */
  get allowsFastGrant(): boolean {
    return this.text === "" || (this.lastFence.length === FENCE_LENGTH && this.#items[0] === LAST_GRANT);
  }

  markOf(token: string): string | undefined {
    const at = this.#items.indexOf(idOf(token));
    return at < 0 ? undefined : this.#items[at - 1];
  }

  /** Returns the last fencing token if it went to the holder of a lock with this value, or else an empty string. */
  fenceOf(value: string): string {
    return value.length >= ID_LENGTH && this.#items.startsWith(LAST_GRANT + idOf(value)) ? this.lastFence : "";
  }

  withFence(fence: string): LockRecord {
    return new LockRecord(fence, this.#items);
  }

  /** Adds a new last grant, which makes the previous one spent. */
  withGrant(token: string, fence: number): LockRecord {
    const older = this.#items.replaceAll(LAST_GRANT, SPENT).slice(0, OLDER_ITEMS_LENGTH);
    return new LockRecord(String(fence), older).withFirst(token, LAST_GRANT);
  }

  /** Adds a token that was never granted. The item of the last grant stays first. */
  withSpent(token: string): LockRecord {
    const split = this.#items[0] === LAST_GRANT ? RECORD_ITEM_LENGTH : 0;
    const older = this.#items.slice(split, split + OLDER_ITEMS_LENGTH - RECORD_ITEM_LENGTH);
    return new LockRecord(this.lastFence || "0", this.#items.slice(0, split) + SPENT + idOf(token) + older);
  }

  withLastGrantForcedOut(): LockRecord {
    return new LockRecord(this.lastFence, this.#items.replace(LAST_GRANT, FORCED_OUT));
  }

  withFirst(token: string, mark: string): LockRecord {
    return new LockRecord(this.lastFence, mark + idOf(token) + this.#items);
  }

  /** Changes the mark of a token that is in the record. */
  withMark(token: string, mark: string): LockRecord {
    return this.#replace(token, mark + idOf(token));
  }

  without(token: string): LockRecord {
    return this.#replace(token, "");
  }

  #replace(token: string, item: string): LockRecord {
    const at = this.#items.indexOf(idOf(token));
    if (at < 0) return this;
    return new LockRecord(this.lastFence, this.#items.slice(0, at - 1) + item + this.#items.slice(at + ID_LENGTH));
  }
}

/** Parses the value of a record's key. */
export function readRecord(text = ""): LockRecord {
  const itemsAt = text.search(/\D|$/);
  return new LockRecord(text.slice(0, itemsAt), text.slice(itemsAt));
}

/**
 * Stores the record with a new grant and returns its fencing token, which is larger than the last one and at least the
 * server's time in microseconds.
 */
export function recordGrant(data: Keyspace, key: string, record: LockRecord, token: string, recordTtl: string): string {
  return recordGrants(data, [{ recordKey: key, record, token }], recordTtl);
}

/** Like `recordGrant`, for several locks that get one fencing token. */
export function recordGrants(
  data: Keyspace,
  grants: readonly { recordKey: string; record: LockRecord; token: string }[],
  recordTtl: string,
): string {
  const now = data.time();
  const fence = grants.reduce((least, { record }) => Math.max(least, Number(record.lastFence) + 1), now);
  if (fence > Number.MAX_SAFE_INTEGER) throw new Error("ERR the last fence of this name is too large");

  const ttl = Math.ceil((fence - now) / 1000) + Number(recordTtl);
  for (const { recordKey, record, token } of grants) data.set(recordKey, record.withGrant(token, fence).text, ttl);
  return String(fence);
}
