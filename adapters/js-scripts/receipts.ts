// Mirrors RECEIPT_HELPERS. A keyspace keeps each receipt as a key, as Redis does, or a lock's last ones in a list.
import {
  FULL_RECEIPTS_LENGTH,
  RECEIPT_ID_LENGTH,
  RECEIPT_ITEM_LENGTH,
  RECEIPT_TTL,
} from "../../src/protocol/formats.ts";
import { receiptIdIn } from "../../src/protocol/receipts.ts";
import type { Keyspace, ReceiptLists } from "./keyspace.ts";

/** The receipt of one release. */
export interface PortReceipt {
  write(): void;
  /** Deletes the lock, and leaves the receipt. */
  freeLock(): void;
  exists(): boolean;
  /** How far back the lock's receipts go, in milliseconds, or -1 if the release has none. */
  reach(): number;
}

interface Release {
  data: Keyspace;
  lock: string;
  key: string;
  mode: string;
}

/** `key` is only the receipt's if `mode` is set. */
export function openReceipt(data: Keyspace, lock: string, key: string | undefined, mode: string): PortReceipt {
  if (!mode || !key) return { write() {}, freeLock: () => data.delete(lock), exists: () => false, reach: () => -1 };

  const release = { data, lock, key, mode };
  return data.receiptLists ? openListed(release, data.receiptLists) : openKey(release);
}

function openKey({ data, lock, key, mode }: Release): PortReceipt {
  let isWritten = false;
  const write = () => {
    isWritten = true;
    data.set(key, "1", RECEIPT_TTL);
  };

  return {
    write,
    freeLock() {
      if (mode === "rename" && !isWritten) data.set(key, data.get(lock) as string, data.pttl(lock));
      else write();
      data.delete(lock);
    },
    exists: () => data.get(key) !== undefined,
    reach: () => RECEIPT_TTL,
  };
}

function openListed({ data, lock, key }: Release, lists: ReceiptLists): PortReceipt {
  const id = receiptIdIn(key, lock);
  const now = () => Math.floor(data.time() / 1000);
  const exists = () => includesReceipt(lists.get(lock), id);
  const write = () => {
    if (!exists()) lists.set(lock, withReceipt(lists.get(lock), id, now()));
  };

  return {
    write,
    freeLock() {
      write();
      data.delete(lock);
    },
    exists,
    reach: () => measureReach(lists.get(lock), now()),
  };
}

/** Adds a receipt to a list, and drops the oldest one of a full list. `now` is in milliseconds. */
export function withReceipt(list: string, id: string, now: number): string {
  const time = `${now}`.padStart(RECEIPT_ITEM_LENGTH - RECEIPT_ID_LENGTH, "0");
  return (id + time + list).slice(0, FULL_RECEIPTS_LENGTH);
}

function includesReceipt(list: string, id: string): boolean {
  for (let at = 0; at < list.length; at += RECEIPT_ITEM_LENGTH) {
    if (list.startsWith(id, at)) return true;
  }
  return false;
}

/** A full list has dropped whatever preceded its oldest item. */
function measureReach(list: string, now: number): number {
  if (list.length < FULL_RECEIPTS_LENGTH) return RECEIPT_TTL;

  const oldestAt = Number(list.slice(RECEIPT_ID_LENGTH - RECEIPT_ITEM_LENGTH));
  return Math.max(0, Math.min(RECEIPT_TTL, now - oldestAt));
}
