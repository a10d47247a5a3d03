// What the Upstash adapter puts before a script. `holdfast dev` has to recognize both.

/**
 * Allows scripts on different keys to run concurrently. Without it, Upstash locks the whole database for each script.
 */
export const KEY_LOCKING_SHEBANG = "#!lua flags=allow-key-locking";

/** Removes the last argument, which only makes the request unique. */
export const DROP_NONCE = "\ntable.remove(ARGV) ";
