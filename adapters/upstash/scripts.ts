// What the Upstash adapter adds to holdfast's scripts. `holdfast dev` has to recognize all of it.

/**
 * Allows scripts on different keys to run concurrently. Without it, Upstash locks the whole database for each script.
 */
export const KEY_LOCKING_SHEBANG = "#!lua flags=allow-key-locking";

/**
 * A script between these two does not see the last argument. The response is that argument, then 1 and the items of the
 * script's array, or else 0 and its value. It is flat, because old clients garble the numbers in a nested array.
 */
export const ECHO_NONCE = {
  before: "\nlocal nonce = table.remove(ARGV) local reply = (function() ",
  after: `
end)()
if type(reply) ~= 'table' or reply.ok then return {nonce, 0, reply} end
if reply.err then return reply end
local response = {nonce, 1}
for index, item in ipairs(reply) do response[index + 2] = item end
return response`,
} as const;

/** `SET key value NX PX px` as a script, which can echo a nonce. It returns 1 if it has set the key, and otherwise 0. */
export const SET_IF_ABSENT = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0";
