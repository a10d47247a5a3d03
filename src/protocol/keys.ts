import { FLIGHT_CHANNEL, HASH_BASE, HASH_MODULUS } from "./formats.ts";

/** The keys of one name. */
export interface Keys {
  /** The name without the prefix. */
  readonly name: string;
  readonly lock: string;
  /** The key of the last fence, and of what became of the last tokens. */
  readonly record: string;
}

/** Prefix of the record. */
export const RECORD = "fence.7t5:";
/** Prefix of the line. */
export const QUEUE = "queue.b0v5:";
/** Prefix of a single flight's result. */
export const RESULT = "result.qdb:";
/** Prefix of the holders of a shared lock. */
export const HOLDERS = "shared.nla:";

/**
 * The prefixes of all keys beside the lock. Each has the CRC16 0 and no brace, so that on Redis Cluster prefix + key
 * has the slot of key, hash tags included. `{key}:suffix` would be wrong for keys with braces.
 */
export const AUXILIARY: readonly string[] = [RECORD, QUEUE, RESULT, HOLDERS];

/** The keys of a lock that callers wait for in line, and of one that several may hold. */
export const queueKeysOf = ({ lock, record }: Keys): string[] => [lock, record, QUEUE + lock];
export const sharedKeysOf = (keys: Keys): string[] => [...queueKeysOf(keys), HOLDERS + keys.lock];

/**
 * The channel on which a release publishes that a single flight has ended. A hash, as Durable Objects and REST streams
 * take only short, plain names. If two keys share a channel, their waiters send a request in vain.
 */
export function channelOf(lock: string): string {
  return (
    FLIGHT_CHANNEL + new TextEncoder().encode(lock).reduce((hash, byte) => (hash * HASH_BASE + byte) % HASH_MODULUS, 0)
  );
}

/** Whether this is text of at most `bytes` bytes in UTF-8, which has no lone surrogates. */
export function fits(text: unknown, bytes: number): text is string {
  if (typeof text !== "string" || /\p{Cs}/u.test(text)) return false;
  return text.length * 3 <= bytes || new TextEncoder().encode(text).length <= bytes;
}

/** The keys of a name; `undefined` if the name cannot be locked. */
export function keysOf(prefix: string, name: unknown): Keys | undefined {
  if (!name || !fits(name, 1024) || !fits(prefix, 1024)) return undefined;
  const lock = prefix + name;
  if (AUXILIARY.some((auxiliary) => lock.startsWith(auxiliary))) return undefined;
  return { name, lock, record: RECORD + lock };
}
