import { LAST_GRANT, MAX_ENTRY_SCORE } from "./formats.ts";
import { HELPERS } from "./lock-scripts.ts";
import { ID_LENGTH, TOKEN_ID } from "./token.ts";

/** The most locks that one script acquires, so that it cannot block Redis for long. */
export const MAX_LIST_LENGTH = 500;

/** How many KEYS each lock has. */
export const KEYS_PER_LOCK = 3;

/**
 * Acquires all of several locks, or none. They get one fencing token, and the values and records that ACQUIRE would write.
 * A proxy may run this script on the wrong shard for all but the first lock, so the client has to prove a grant.
 *
 * KEYS lock, record and queue, for each lock
 * ARGV the first lock's token, TTL in ms, record TTL in ms, and:
 * - fair: '1' if waiters make a free lock busy
 * - suspect: the position of the lock to check first, from 1
 * - other_ids: the IDs of the other locks' tokens, separated by spaces. Those tokens end like the first
 *
 * outcomes:
 * - granted (left, fence): by this request or a copy of it
 * - busy (left, the lock's position instead of a fence, label), with the number of its waiters
 * - spent: a token was released, or holds only some of the locks, so the client has to release all of them
 */
export const LIST_ACQUIRE: string = `
local token, ttl, record_ttl, fair, suspect, other_ids = unpack(ARGV)
${HELPERS}
local count, ending = math.floor(#KEYS / ${KEYS_PER_LOCK}), token:sub(${ID_LENGTH + 1})
local ids = token:${TOKEN_ID} .. ' ' .. other_ids

-- Points HELPERS at one lock, and returns its token's ID and its queue.
local function select_lock(position)
  local last_key = position * ${KEYS_PER_LOCK}
  lock = KEYS[last_key - 2]
  record = KEYS[last_key - 1]
  local id_end = position * ${ID_LENGTH + 1} - 1
  return ids:sub(id_end - ${ID_LENGTH - 1}, id_end), KEYS[last_key]
end

-- Returns the response if this lock is busy. Otherwise, counts it if it is already the caller's.
local owned = 0
local function check_lock(position)
  local own_id, queue = select_lock(position)
  local held = call('GET', lock)
  if held == own_id .. ending then
    owned = owned + 1
    return
  end
  if not held and fair == '' then return end

  local waiters = call('ZCOUNT', queue, '0', '${MAX_ENTRY_SCORE}')
  if not held and waiters == 0 then return end

  local response = reply('busy', held and call('PTTL', lock) or 0, ms(position), held)
  response[5] = waiters
  return response
end

-- The lock that was busy last time probably still is, which saves reading the others.
suspect = tonumber(suspect)
local busy = check_lock(suspect)
for position = 1, count do
  if busy then break end
  if position ~= suspect then busy = check_lock(position) end
end
if busy then return busy end

-- A repeat finds every lock as this script has left it, and a first request finds no trace of its tokens.
local is_repeat = owned == count
if owned > 0 and not is_repeat then return reply('spent') end

local all_items, largest = {}, 0
for position = 1, count do
  local last_fence, items, mark = read_record((select_lock(position)))
  local recorded = tonumber(last_fence) or 0
  if is_repeat and (mark ~= '${LAST_GRANT}' or (position > 1 and recorded ~= largest)) then return reply('spent') end
  if mark and not is_repeat then return reply('spent') end
  all_items[position] = items
  largest = math.max(largest, recorded)
end
if is_repeat then return reply('granted', call('PTTL', KEYS[1]), ms(largest)) end

local fence, ahead = next_fence(largest, call('TIME'))
for position = 1, count do
  local own_id = select_lock(position)
  record_grant(own_id, all_items[position], record_ttl, fence, ahead)
  call('SET', lock, own_id .. ending, 'PX', ttl)
end
return reply('granted', ttl, fence)`;
