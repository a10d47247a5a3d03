import type { Clock } from "../api/clock.ts";

/** 132 random bits, as base64url. */
const LENGTH = 22;
/** A token begins with its id: `t` and those characters. */
export const ID_LENGTH: number = 1 + LENGTH;
/** The pattern of an id. */
export const ID: string = `t[\\w-]{${LENGTH}}`;
/** A token, also behind the `.` or `?` of a lock's value: its limit, and its owner's label. */
const TOKEN = /* @__PURE__ */ new RegExp(`^[.?]?${ID}(?::(\\*|\\d*))?(?: (.*))?$`, "s");
/** Random bytes for 256 tokens: one draw costs the same whatever its length. Three bytes make four characters. */
const RANDOM_BATCH_BYTES = (256 * LENGTH * 3) / 4;

/**
 * Follows the id in a token, and tells other callers what its release will do. `:`: hand the lock to the first waiter, so
 * that it may never be free. `:0`: also publish that a single flight has ended.
 */
export type Tag = "" | ":" | ":0";

/**
 * Makes tokens: `t` and 22 base64url characters, the id, which no JSON parser changes. Then its tag, or `:` and
 * the limit of a shared lock, `*` for none. Then perhaps a space and the owner's label.
 */
export class Tokens {
  readonly #clock: Clock;
  #drawn = "";
  #used = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  mint(owner: string | undefined, tag: Tag = "", limit = 1): string {
    if (this.#used === this.#drawn.length) {
      const text = btoa(String.fromCharCode(...this.#clock.randomBytes(RANDOM_BATCH_BYTES)));
      this.#drawn = text.replaceAll("+", "-").replaceAll("/", "_");
      this.#used = 0;
    }
    const id = this.#drawn.slice(this.#used, this.#used + LENGTH);
    this.#used += LENGTH;
    const token = limit > 1 ? `t${id}:${limit === Infinity ? "*" : limit}` : `t${id}${tag}`;
    return owner ? `${token} ${owner}` : token;
  }
}

export const isToken = (text: string): boolean => text[0] === "t" && TOKEN.test(text);

export const idOf = (token: string): string => token.slice(0, ID_LENGTH);

/** The owner's label in a token, or in the value of a lock. */
export const ownerOf = (value: string): string | undefined => TOKEN.exec(value)?.[2] || undefined;

/** Whether its release hands the lock to the first waiter. */
export const isTagged = (token: string): boolean => token[ID_LENGTH] === ":";

/** Whether its release publishes that a single flight has ended. */
export const isFlight = (token = ""): boolean => token.startsWith(":0", ID_LENGTH);

/** The limit of a shared lock; 1 for any other. */
export function limitOf(token: string): number {
  const limit = token.length > ID_LENGTH + 1 && TOKEN.exec(token)?.[1];
  return limit === "*" ? Infinity : Number(limit) || 1;
}
