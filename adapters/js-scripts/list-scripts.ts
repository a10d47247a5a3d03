import { LAST_GRANT, MAX_ENTRY_SCORE } from "../../src/protocol/formats.ts";
import { KEYS_PER_LOCK } from "../../src/protocol/list-scripts.ts";
import type { Arguments } from "../../src/protocol/signatures.ts";
import { ID_LENGTH, idOf } from "../../src/protocol/token.ts";
import { type Keyspace, readSortedSet } from "./keyspace.ts";
import { type Port, type ReplyOf, reply, withWaiters } from "./port.ts";
import { readRecord, recordGrants } from "./record.ts";

type ListReply = ReplyOf<"list-acquire">;

interface ListedLock {
  position: number;
  lock: string;
  recordKey: string;
  queueKey: string;
  token: string;
}

function listLocks(keys: string[], { token, otherIds }: Arguments<"list-acquire">): ListedLock[] {
  const ids = [idOf(token), ...otherIds.split(" ")].slice(0, keys.length / KEYS_PER_LOCK);
  return ids.map((id, index) => {
    const [lock = "", recordKey = "", queueKey = ""] = keys.slice(index * KEYS_PER_LOCK, (index + 1) * KEYS_PER_LOCK);
    return { position: index + 1, lock, recordKey, queueKey, token: id + token.slice(ID_LENGTH) };
  });
}

/** Returns the response if this lock is busy. */
function checkLock(
  data: Keyspace,
  { position, lock, queueKey, token }: ListedLock,
  fair: string,
): ListReply | undefined {
  const value = data.get(lock);
  const isFree = value === undefined;
  if (value === token) return undefined;
  if (isFree && !fair) return undefined;

  const waiters = readSortedSet(data, queueKey).countUpTo(MAX_ENTRY_SCORE);
  if (isFree && waiters === 0) return undefined;
  return withWaiters(reply("busy", isFree ? 0 : data.pttl(lock), `${position}`, value), waiters);
}

export const listAcquire: Port<"list-acquire"> = (data, keys, args) => {
  const { ttl, recordTtl, fair, suspect } = args;
  const locks = listLocks(keys, args);

  for (const each of [locks[Number(suspect) - 1] as ListedLock, ...locks]) {
    const busy = checkLock(data, each, fair);
    if (busy) return busy;
  }

  // A repeat finds every lock as this script has left it, and a first request finds no trace of its tokens.
  const grants = locks.map((each) => ({ ...each, record: readRecord(data.get(each.recordKey)) }));
  const lastFence = grants[0]?.record.lastFence;
  const isRepeat = grants.every(
    ({ lock, token, record }) =>
      data.get(lock) === token && record.markOf(token) === LAST_GRANT && record.lastFence === lastFence,
  );
  if (isRepeat) return reply("granted", data.pttl(keys[0]), lastFence);
  if (grants.some(({ lock, token, record }) => data.get(lock) === token || record.markOf(token))) return reply("spent");

  const fence = recordGrants(data, grants, recordTtl);
  for (const { lock, token } of locks) data.set(lock, token, Number(ttl));
  return reply("granted", Number(ttl), fence);
};
