import { crc16 } from "../../../src/protocol/crc16.ts";

/**
 * The Redis Cluster hash slot of a key. If the key has a hash tag (between the first `{` and the next `}`), only that
 * is hashed.
 */
export function slotOf(key: string): number {
  const open = key.indexOf("{");
  const close = open < 0 ? -1 : key.indexOf("}", open);
  const hashed = close > open + 1 ? key.slice(open + 1, close) : key;
  return crc16(hashed) & 16383;
}
