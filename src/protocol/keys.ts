import { FLIGHT_CHANNEL, HASH_BASE, HASH_MODULUS } from "./formats.ts";

/** The Redis keys of one lock. */
export interface Keys {
  /** The lock name without the prefix. */
  readonly name: string;
  readonly lock: string;
  /** The key of the record, which stores the last fencing token and what happened to the most recent tokens. */
  readonly record: string;
}

/** Key prefix of the record. */
export const RECORD = "fence.7t5:";
/** Key prefix of the wait queue. */
export const QUEUE = "queue.b0v5:";
/** Key prefix of a single-flight result. */
export const RESULT = "result.qdb:";
/** Key prefix of a shared lock's holders. */
export const HOLDERS = "shared.nla:";

/**
 * The prefixes of a lock's auxiliary keys. Each has a CRC16 of 0 and contains no braces, so on Redis Cluster prefix +
 * key hashes to the same slot as the key, with or without a hash tag. `{key}:suffix` would not work for keys that
 * contain braces.
 */
export const AUXILIARY: readonly string[] = [RECORD, QUEUE, RESULT, HOLDERS];

/** The KEYS of the queue scripts and of the shared-lock scripts. */
export const queueKeysOf = ({ lock, record }: Keys): string[] => [lock, record, QUEUE + lock];
export const sharedKeysOf = (keys: Keys): string[] => [...queueKeysOf(keys), HOLDERS + keys.lock];

/**
 * The channel on which a release announces that a single-flight call has ended. The key is hashed because Durable
 * Objects and REST streams only accept short, plain names. A collision just costs the waiters an extra request.
 */
export function channelOf(lock: string): string {
  return (
    FLIGHT_CHANNEL + new TextEncoder().encode(lock).reduce((hash, byte) => (hash * HASH_BASE + byte) % HASH_MODULUS, 0)
  );
}

/** Whether this is a well-formed string (no lone surrogates) of at most `bytes` bytes in UTF-8. */
export function fits(text: unknown, bytes: number): text is string {
  if (typeof text !== "string" || text.length > bytes || /\p{Cs}/u.test(text)) return false;
  return text.length * 3 <= bytes || new TextEncoder().encode(text).length <= bytes;
}

/** Returns the keys for a lock name, or `undefined` if the name is invalid. */
export function keysOf(prefix: string, name: unknown): Keys | undefined {
  if (!name || !fits(name, 1024) || !fits(prefix, 1024)) return undefined;
  const lock = prefix + name;
  if (AUXILIARY.some((auxiliary) => lock.startsWith(auxiliary))) return undefined;
  return { name, lock, record: RECORD + lock };
}
