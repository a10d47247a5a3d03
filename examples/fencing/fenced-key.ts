// Copy this file into your project. It protects one Redis key, which can be on
// a different server from the locks.
//
// Do not expire or delete the key while a stale holder might still write,
// because the fencing token would be lost with it. If the key is on the same
// server as the lock, a failover can lose both.

/**
 * Anything that can run a Redis script: a holdfast transport such as
 * `ioredis(client)`, or an `@upstash/redis` client. Use your application's
 * client, because the locks need their own.
 */
export interface Scripts {
  eval(script: string, keys: string[], args: string[]): Promise<unknown>;
}

/**
 * The key has already seen a larger fencing token, which means that this holder
 * has lost the lock.
 */
export class StaleFenceError extends Error {
  override readonly name = "StaleFenceError";
  readonly fence: number;
  readonly seen: number;

  constructor(key: string, fence: number, seen: number) {
    super(
      `${JSON.stringify(key)} was written with the fence ${seen}: ` +
        `refused a write with ${fence}, which is older.`,
    );
    this.fence = fence;
    this.seen = seen;
  }
}

/**
 * Compares and writes atomically. The value and the fencing token share a hash,
 * so neither can be lost without the other. Fencing tokens have at most 16
 * digits and are exact in Lua, whose numbers are doubles.
 *
 * KEYS: the key
 * ARGV: the fencing token, the value
 * Returns: { '1' if written or '0' if rejected, the largest token seen }
 *
 * Returned values start with '=', so that `@upstash/redis` does not parse them
 * as JSON.
 */
const WRITE = `
local seen = redis.call('HGET', KEYS[1], 'fence') or '0'
if tonumber(ARGV[1]) < tonumber(seen) then return { '0', '=' .. seen } end
redis.call('HSET', KEYS[1], 'fence', ARGV[1], 'value', ARGV[2])
return { '1', '=' .. ARGV[1] }`;

/**
 * Returns the value and records the fencing token, so that earlier holders can
 * no longer write.
 */
const READ = `
local seen = redis.call('HGET', KEYS[1], 'fence') or '0'
if tonumber(ARGV[1]) < tonumber(seen) then return { '0', '=' .. seen } end
redis.call('HSET', KEYS[1], 'fence', ARGV[1])
local value = redis.call('HGET', KEYS[1], 'value') or ''
return { '1', '=' .. ARGV[1], '=' .. value }`;

/** A key that rejects earlier holders once a later holder has used it. */
export class FencedKey {
  readonly #scripts: Scripts;
  readonly #key: string;

  constructor(scripts: Scripts, key: string) {
    this.#scripts = scripts;
    this.#key = key;
  }

  /**
   * @throws {StaleFenceError} if the key has seen a larger fencing token.
   * Nothing is written in that case.
   */
  async write(fence: number, value: string): Promise<void> {
    await this.#run(WRITE, fence, value);
  }

  /**
   * Returns the value, or an empty string if there is none. From then on the
   * key rejects all earlier holders, so none of them can write between your
   * read and your write.
   *
   * @throws {StaleFenceError} if the key has seen a larger fencing token.
   */
  async read(fence: number): Promise<string> {
    return this.#run(READ, fence);
  }

  async #run(
    script: string,
    fence: number,
    ...args: string[]
  ): Promise<string> {
    if (!Number.isSafeInteger(fence) || fence <= 0)
      throw new TypeError("A fence is a positive integer: lease.fence.");
    const reply = await this.#scripts.eval(
      script,
      [this.#key],
      [String(fence), ...args],
    );
    const [done, seen = "", value = ""] = (reply as unknown[]).map(String);
    if (done !== "1")
      throw new StaleFenceError(this.#key, fence, Number(seen.slice(1)));
    return value.slice(1);
  }
}
