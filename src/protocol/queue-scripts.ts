import {
  FENCE_LENGTH,
  HANDED_OVER,
  IMPOSSIBLE_ENTRY_TTL,
  KEPT,
  LAST_GRANT,
  MAX_ENTRY_SCORE,
  MAX_SKIPPED,
  OLDER_ITEMS_LENGTH,
  QUEUE_EPOCH,
  QUEUE_TTL,
  SUBSCRIBER_FRACTION,
} from "./formats.ts";
import { GRANT, HELPERS, IS_TAGGED, NOTIFY_FLIGHT, RELEASE, TOKEN_ID } from "./lock-scripts.ts";

/**
 * A lock's wait queue is a sorted set with two kinds of members. The queue entries, `<address> <token>`, come first,
 * scored by the server time at which they joined, in ms since November 2023. The addresses follow, scored by the time
 * at which their entries expire, in ms since 1970. A subscriber's address is its channel, so one request refreshes all
 * of its process's entries. A polling caller's address is its token ID.
 *
 * In the Lua code, `line` is the queue and `place` is a queue entry.
 */
export const QUEUE_HELPERS: string = `
local line, place = KEYS[3], address .. ' ' .. token
local time = call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local last, entries, mark = read_record()

-- Removes a queue entry, and its address if the caller polls. Deletes the queue along with its last entry.
local function leave(place, id)
  if call('ZREM', line, place, id) > 0 and redis.pcall('ZCOUNT', line, '0', '${MAX_ENTRY_SCORE}') == 0 then call('DEL', line) end
end

-- Returns the first live waiter, and removes the expired entries and spent tokens ahead of it. Stops after 200, so that
-- a long queue cannot block Redis.
local function first()
  for _ = 1, ${MAX_SKIPPED} do
    local place = call('ZRANGE', line, '0', '0')[1] or ''
    local address, token = place:match('^(%S+) (.*)$')
    if not token then return end
    local id, left = token:${TOKEN_ID}, math.floor((call('ZSCORE', line, address) or 0) - now)
    -- No entry has more than 11 s left, unless the server's clock was set back.
    if left > 0 and left < ${IMPOSSIBLE_ENTRY_TTL} and not entries:find(id, 1, true) then
      return { place = place, address = address, token = token, id = id, left = left }
    end
    leave(place, id)
  end
end

-- Publishes the waiter's ID. Clients running ab04b0e need the fencing token after it.
local function wake(waiter, more)
  if waiter and waiter.address ~= waiter.id then redis.pcall('PUBLISH', waiter.address, waiter.id .. more) end
end

-- Hands the lock to the first waiter, unless that is this caller, and returns the lock's new value. The ? reserves the
-- lock until the waiter confirms, or a caller that releases and reacquires would always win. The reservation expires
-- with the waiter's entry, so the longer ago a waiter crashed, the less it delays the others.
local function hand_on()
  local waiter = first()
  if not waiter or waiter.token == token then return end
  leave(waiter.place, waiter.id)
  local fence = record_grant(waiter.id, entries, record_ttl, next_fence(last, time))
  call('SET', lock, '?' .. waiter.token, 'PX', waiter.left)
  wake(waiter, ' ' .. fence)
  return '?' .. waiter.token
end
`;

/** Adds or refreshes the caller's queue entry. Expects the lock's value in `held` and its remaining TTL in `left`. */
export const ENQUEUE: string = `
if place_ttl == '' then return reply('busy', left, '', held) end
-- This write comes first because it works even if Redis is out of memory, and lets the later writes through.
call('PEXPIRE', line, '${QUEUE_TTL}')
-- Without the fraction, a release by d8d891c skips a subscriber that PUBLISH does not count.
call('ZADD', line, ('%.2f'):format(now + place_ttl + (address == id and 0 or ${SUBSCRIBER_FRACTION})), address)
local ahead = call('ZRANK', line, place)
if not ahead then
  call('ZREMRANGEBYSCORE', line, '${MAX_ENTRY_SCORE + 1}', ('%.0f'):format(now))
  -- A new waiter goes to the back regardless of the clock. One whose entry was lost rejoins at the time its call began.
  local back = waited == '' and call('ZREVRANGEBYSCORE', line, '${MAX_ENTRY_SCORE}', '0', 'WITHSCORES', 'LIMIT', '0', '1')[2]
  call('ZADD', line, ('%.0f'):format(math.max((back or 0) + 1, now - ${QUEUE_EPOCH} - (tonumber(waited) or 0))), place)
  ahead = call('ZRANK', line, place)
  if ahead == 0 then call('PEXPIRE', line, '${QUEUE_TTL}') end
end
if held:byte() == ${HANDED_OVER} then return { 'handed', left, '', '=' .. held, ahead } end
local answer = reply((ahead > 0 or held:byte() == ${KEPT} or held:${IS_TAGGED}) and 'waiting' or 'watch', left, '', held)
answer[5] = ahead
return answer`;

/**
 * The fast path for nearly every grant, where the server's clock is past the last fencing token. The general path in
 * both scripts has the same effect but takes Redis about 50% longer. Any extra arguments are removed from the queue.
 */
const FAST_GRANT: string = `
local function grant_at_once(token, ttl, ...)
  local text, id = redis.call('GET', KEYS[2]) or '', token:${TOKEN_ID}
  if text ~= '' and (text:byte(${FENCE_LENGTH + 1}) ~= ${LAST_GRANT} or text:find(id, 1, true)) then return end
  local time = redis.call('TIME')
  local fence = time[1] * 1000000 + time[2]
  if fence <= (tonumber(text:sub(1, ${FENCE_LENGTH})) or 0) then return end
  if ... then redis.call('ZREM', KEYS[3], ...) end
  local entries = id .. text:sub(${FENCE_LENGTH + 1}, ${FENCE_LENGTH + OLDER_ITEMS_LENGTH}):gsub('%+', '.', 1)
  redis.call('SET', KEYS[2], ('%.0f'):format(fence) .. '+' .. entries, 'PX', record_ttl)
  redis.call('SET', KEYS[1], token, 'PX', ttl)
  return fence
end
`;

/**
 * Acquires the lock or joins the wait queue. A new caller takes a free lock immediately unless it is `fair`. A queued
 * caller leaves a free lock to the waiters ahead of it.
 *
 * KEYS lock, record, queue
 * ARGV token, ttl, record_ttl, address, and:
 * - place_ttl: the entry's TTL in ms, or '' to stay out of the queue
 * - waited: ms since the call began, or '' if it has not been queued yet
 * - fair: '1' or ''
 *
 * outcomes: granted (left, fence), spent, busy (left, owner). A queued caller gets one of these instead, with the
 * number of waiters ahead:
 * - waiting (left, owner)
 * - watch (left, owner): the caller is first, and the holder may release the lock without publishing a message
 * - handed (left, value): the lock is reserved for another waiter
 */
export const QUEUE_ACQUIRE: string = `
local token, ttl, record_ttl, address, place_ttl, waited, fair = unpack(ARGV)
${FAST_GRANT}
local held, may_pass = redis.call('GET', KEYS[1]), waited == '' and fair == ''
local fence = not held and may_pass and grant_at_once(token, ttl)
if fence then return fence end
${HELPERS}
if held or may_pass then ${GRANT} end
${QUEUE_HELPERS}
if mark then
  leave(place, id)
  return reply('spent')
end
held = held or hand_on()
if not held then
  leave(place, id)
  local fence = record_grant(id, entries, record_ttl, next_fence(last, time))
  call('SET', lock, token, 'PX', ttl)
  return reply('granted', ttl, fence)
end
local left = call('PTTL', lock)
${ENQUEUE}`;

/**
 * Like RELEASE, but hands the lock to the first waiter. Also removes the token's own queue entry.
 *
 * KEYS lock, record, queue
 * ARGV those of RELEASE, address, then the token and TTL of the first waiter in this process, if there is one
 * outcomes: those of RELEASE, or granted (fence) if that waiter now holds the lock
 */
export const QUEUE_RELEASE: string = `
local token, keep_for, record_ttl, address, next_token, next_ttl = unpack(ARGV)
${FAST_GRANT}
local held = redis.call('GET', KEYS[1])
local ours = held == token or held == '?' .. token
local frees = ours and keep_for == '0'
${NOTIFY_FLIGHT}
if frees then
  local first, second = unpack(redis.call('ZRANGE', KEYS[3], '0', '1'))
  if not first then
    notify_flight()
    return redis.call('DEL', KEYS[1])
  end
  -- Grant the lock directly to a waiter in this process, which saves a message and a round trip.
  local here = address .. ' '
  local fence = first == here .. (next_token or '') and grant_at_once(next_token, next_ttl, first, here .. token)
  if fence then
    notify_flight(next_token)
    if not (second or ''):find(' ', 1, true) then redis.call('DEL', KEYS[3]) end
    return fence
  end
end
${HELPERS}${QUEUE_HELPERS}
-- With minHold, or when the first waiter gives up, no release may follow, so the next waiter must learn when the lock
-- expires.
local wakes = not frees and (ours or call('ZRANK', line, place) == 0)
leave(place, id)
local successor = frees and hand_on()
if ours then notify_flight(successor) end
if successor then return 1 end
if wakes then wake(first(), '') end
${RELEASE}`;
