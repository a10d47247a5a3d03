// CRC16 (XMODEM), from which Redis Cluster takes a key's slot.
import { reduceUtf8 } from "./keys.ts";

const POLYNOMIAL = 0x1021;

/** The printable ASCII characters before the braces, which would start or end a hash tag. */
const FIRST_SAFE_BYTE = 0x21;
const LAST_SAFE_BYTE = 0x7a;

/** Divides by the polynomial eight bits at a time, because every release computes a CRC. */
function addByte(crc: number, byte: number): number {
  const high = (crc >> 8) ^ byte;
  const quotient = high ^ (high >> 4);
  return ((crc << 8) ^ (quotient << 12) ^ (quotient << 5) ^ quotient) & 0xffff;
}

/** Returns the CRC of a string that follows one whose CRC is `before`. */
export function crc16(text: string, before = 0): number {
  return reduceUtf8(text, addByte, before);
}

function isSafeByte(byte: number): boolean {
  return byte >= FIRST_SAFE_BYTE && byte <= LAST_SAFE_BYTE;
}

/**
 * Returns an ending that takes a string from the CRC `from` to the CRC `to`. Running the CRC backward gives the two
 * bytes that lead there from any other. Both are safe about one time in eight, so a counter precedes them.
 */
export function findCrcEnding(from: number, to: number): string {
  let state = to;
  for (let bit = 0; bit < 16; bit++) state = state & 1 ? ((state ^ POLYNOMIAL) >> 1) | 0x8000 : state >> 1;

  for (let counter = 0; ; counter++) {
    const bytes = state ^ crc16(`${counter}`, from);
    const [first, second] = [bytes >> 8, bytes & 0xff];
    if (isSafeByte(first) && isSafeByte(second)) return counter + String.fromCharCode(first, second);
  }
}
