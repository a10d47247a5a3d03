import { crc16, findCrcEnding } from "../../src/protocol/crc16.ts";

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

/**
 * Returns a key that clients route to the same slot. node-redis 4 and 5 compute the wrong slot for some keys with an
 * empty hash tag, such as `{}x}`, so those are replaced.
 */
export function routingKey(key: string): string {
  return /^[^{]*\{\}/.test(key) ? findCrcEnding(0, slotOf(key)) : key;
}
