import { seededRandom } from "../../../support/random/random.ts";

/** Random choices that depend only on the seed. */
export interface Random {
  /** A number from 0 (inclusive) to 1 (exclusive). */
  next(): number;
  /** A number from `low` up to `high`. */
  between(low: number, high: number): number;
  /** An integer from `low` to `high`, inclusive. */
  whole(low: number, high: number): number;
  chance(probability: number): boolean;
  pick<T>(from: readonly T[]): T;
  /** A subset that includes each item with probability 0.5. */
  some<T>(from: readonly T[]): T[];
}

/** FNV-1a. */
function hash(text: string): number {
  let bits = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) bits = Math.imul(bits ^ text.charCodeAt(at), 0x01000193);
  return bits;
}

/**
 * Creates an independent stream for each purpose. Removing one part of a plan then does not change the numbers that
 * other parts draw, which makes shrinking possible.
 */
export function randomOf(...use: readonly (number | string)[]): Random {
  const next = seededRandom(hash(use.join(" ")));
  const whole = (low: number, high: number) => low + Math.floor(next() * (high - low + 1));
  return {
    next,
    between: (low, high) => low + next() * (high - low),
    whole,
    chance: (probability) => next() < probability,
    pick: (from) => from[whole(0, from.length - 1)] as (typeof from)[number],
    some: (from) => from.filter(() => next() < 0.5),
  };
}
