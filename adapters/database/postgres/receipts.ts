// SQL expressions that read and write the receipts in a row's `state`, with the same effect as `Draft`. Each takes
// expressions, and `now` is in milliseconds. The receipts are the first entry, and contain no quote, comma or bracket.

import { FULL_RECEIPTS_LENGTH, RECEIPT_TTL } from "../../../src/protocol/formats.ts";
import { RECEIPTS_PREFIX } from "../../row-store/draft.ts";

const hasReceipts = (state: string): string => `starts_with(${state}, '{"${RECEIPTS_PREFIX}":')`;

/** When the receipts expire, or 0 if there are none. */
export const receiptsExpiry = (state: string): string =>
  `CASE WHEN ${hasReceipts(state)} THEN split_part(split_part(${state}, ']', 1), ',', 2)::bigint ELSE 0 END`;

/** The other entries, each after a comma, and the closing brace. */
export const entriesAfterReceipts = (state: string): string =>
  `CASE WHEN ${hasReceipts(state)} THEN substr(${state}, strpos(${state}, ']') + 1) ELSE ',' || substr(${state}, 2) END`;

/** The start of a state that keeps the receipts unless they have expired. Another entry must follow. */
export const startWithKeptReceipts = (state: string, now: string): string =>
  `CASE WHEN ${receiptsExpiry(state)} >= ${now} THEN split_part(${state}, ']', 1) || '],' ELSE '{' END`;

/** When the receipts expire if one is added now. The row must live that long. */
export const newReceiptsExpiry = (now: string): string => `${now} + ${RECEIPT_TTL}`;

/** The start of a state that has one more receipt. `entriesAfterReceipts` can follow. */
export function startWithNewReceipt(state: string, id: string, now: string): string {
  const older = `CASE WHEN ${receiptsExpiry(state)} >= ${now} THEN split_part(${state}, '"', 4) ELSE '' END`;
  const list = `left(${id} || (${now})::text || ${older}, ${FULL_RECEIPTS_LENGTH})`;
  return `format('{"${RECEIPTS_PREFIX}":["%s",%s]', ${list}, ${newReceiptsExpiry(now)})`;
}
