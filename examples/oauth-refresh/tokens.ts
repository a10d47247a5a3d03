import type { Redis } from "ioredis";

/** Compares and writes atomically, so that a holder that stalled past its TTL cannot overwrite a newer token. */
const WRITE = `
if tonumber(redis.call('HGET', KEYS[1], 'fence') or '0') > tonumber(ARGV[1]) then return 0 end
redis.call('HSET', KEYS[1], 'fence', ARGV[1], 'refresh', ARGV[2])
return 1`;

const keyOf = (provider: string) => `tokens:${provider}`;

/** Does not record the fencing token, because a stale holder may have the only refresh token that still works. */
export async function readRefreshToken(redis: Redis, provider: string): Promise<string> {
  const token = await redis.hget(keyOf(provider), "refresh");
  if (!token) throw new Error(`There is no refresh token at ${keyOf(provider)}: log in once and store it there.`);
  return token;
}

/** Writes nothing if a later holder of the lock has already written. */
export async function writeRefreshToken(redis: Redis, provider: string, token: string, fence: number): Promise<void> {
  await redis.eval(WRITE, 1, keyOf(provider), fence, token);
}
