// What the Upstash adapter adds to holdfast's scripts. `holdfast dev` has to recognize all of it.

/**
 * Allows scripts on different keys to run concurrently. Without it, Upstash locks the whole database for each script.
 */
export const KEY_LOCKING_SHEBANG = "#!lua flags=allow-key-locking";

/** A script between these two does not see the last argument, which is returned in front of its response. */
export const ECHO_NONCE = {
  before: "\nlocal nonce = table.remove(ARGV) local reply = (function() ",
  after: "\nend)() if type(reply) == 'table' and reply.err then return reply end return {nonce, reply}",
} as const;

/** `SET key value NX PX px` as a script, which can echo a nonce. It returns 1 if it has set the key, and otherwise 0. */
export const SET_IF_ABSENT = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";
