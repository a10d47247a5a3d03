// A release that frees its lock leaves a receipt, by which the backend recognizes a copy of that release.
import { crc16, findCrcEnding } from "./crc16.ts";
import { RECEIPT_ID_LENGTH, RECEIPT_TTL } from "./formats.ts";
import { type Keys, RECORD_PREFIX } from "./keys.ts";

/**
 * - `rename`: the lock's key becomes the receipt, which costs no more than deleting it, and keeps its TTL.
 * - `write`: the receipt is a new key.
 */
export type ReceiptMode = "rename" | "write";

const SEPARATOR = "#";

/** Returns a release's ID from a token, whose first character is not random. */
export function receiptIdFrom(token: string): string {
  return token.slice(1, 1 + RECEIPT_ID_LENGTH);
}

/**
 * The key starts with the record's, so that the same ACL rule allows it. It also has the lock's CRC, as the record's key
 * does, and so its slot on a Cluster.
 */
export function receiptKeyOf({ lock, record }: Keys, id: string): string {
  const lockCrc = crc16(lock);
  const label = SEPARATOR + id;
  return record + label + findCrcEnding(crc16(label, lockCrc), lockCrc);
}

export function isReceiptKey(key: string, lock: string): boolean {
  return key.startsWith(RECORD_PREFIX + lock + SEPARATOR);
}

/** The reverse of `receiptKeyOf`. */
export function receiptIdIn(receiptKey: string, lock: string): string {
  const start = RECORD_PREFIX.length + lock.length + SEPARATOR.length;
  return receiptKey.slice(start, start + RECEIPT_ID_LENGTH);
}

/**
 * Helpers for the scripts that release a lock. A receipt is written before the lock is freed, because the script may be
 * stopped in between, and its failure never fails the release.
 *
 * needs: receipt_mode, and receipt, which is its key or false
 * defines: reach (how far back the receipts go, or false), write_receipt(), free_lock(), has_receipt()
 */
export const RECEIPT_HELPERS: string = `
local reach = receipt and ${RECEIPT_TTL}

-- Only the first call writes. If Redis is out of memory, PEXPIRE still works and lets the later writes through.
local function write_receipt()
  if receipt_mode == '' then return end
  receipt_mode = ''
  if pcall(redis.call, 'SET', receipt, '1', 'PX', '${RECEIPT_TTL}') then return end

  redis.pcall('PEXPIRE', receipt, '${RECEIPT_TTL}')
  redis.pcall('SET', receipt, '1', 'PX', '${RECEIPT_TTL}')
end

-- An ACL may forbid RENAME.
local function free_lock()
  if receipt_mode == 'rename' and pcall(redis.call, 'RENAME', KEYS[1], receipt) then return end
  write_receipt()
  redis.call('DEL', KEYS[1])
end

local function has_receipt() return receipt and redis.call('GET', receipt) end
`;
