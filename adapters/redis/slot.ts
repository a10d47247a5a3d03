/** CRC16 (XMODEM), as Redis Cluster uses it. */
function crc16(bytes: Uint8Array): number {
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1) & 0xffff;
  }
  return crc;
}

/**
 * The Redis Cluster hash slot of a key. If the key has a hash tag (between the first `{` and the next `}`), only that
 * is hashed.
 */
export function slotOf(key: string): number {
  const open = key.indexOf("{");
  const close = open < 0 ? -1 : key.indexOf("}", open);
  const hashed = close > open + 1 ? key.slice(open + 1, close) : key;
  return crc16(new TextEncoder().encode(hashed)) & 16383;
}

/**
 * Returns a key that clients route to the same slot. node-redis 4 and 5 compute the wrong slot for some keys with an
 * empty hash tag, such as `{}x}`, so those are replaced.
 */
export function routingKey(key: string): string {
  return /^[^{]*\{\}/.test(key) ? keyInSlot(slotOf(key)) : key;
}

/**
 * Running the CRC backward gives the two bytes that lead from any prefix to this slot. Both are ASCII for about one
 * prefix in four, whereas guessing whole keys would take 16,384 attempts.
 */
function keyInSlot(slot: number): string {
  let state = slot;
  for (let bit = 0; bit < 16; bit++) state = state & 1 ? ((state ^ 0x1021) >> 1) | 0x8000 : state >> 1;
  for (let prefix = 0; ; prefix++) {
    const bytes = state ^ crc16(new TextEncoder().encode(`${prefix}`));
    if (!(bytes & 0x8080)) return prefix + String.fromCharCode(bytes >> 8, bytes & 0xff);
  }
}
