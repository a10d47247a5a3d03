// The locks, keys and checks of a test that stops scripts.
import type { Redis } from "ioredis";
import { expect, inject } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import {
  createLocks,
  type Lease,
  type Locks,
  type LocksOptions,
  type SharedLease,
  type Wakeups,
} from "../../../src/index.ts";
import { AUXILIARY_PREFIXES, HOLDERS_PREFIX } from "../../../src/protocol/keys.ts";
import { quorum } from "../../../src/quorum.ts";
import { outcome } from "../../support/outcome.ts";
import { until } from "../../support/until.ts";
import { StoppingUpstash } from "./stopping-upstash.ts";

export const SUFFIXES: readonly string[] = ["@1", "@2", "@3"];

/** The TTL is much longer than the wait, so a lock that stays held by mistake fails its scenario. */
const DEFAULTS = { ttl: "5m", wait: "20s", commandTimeout: "20s", retry: { min: 20, max: 50 } } as const;

/** One run of a scenario, with its own keys. */
export class Run {
  readonly prefix: string = `${inject("redisPrefix")}stopped:${crypto.randomUUID()}:`;
  readonly redis: Redis;
  readonly server: StoppingUpstash;
  readonly #opened: Locks[] = [];
  #wakeups: Wakeups | undefined;

  constructor(redis: Redis) {
    this.redis = redis;
    this.server = new StoppingUpstash(redis, `${this.prefix}counter`);
  }

  /** Gives later locks pub/sub, as `subscribe` does. */
  withPubSub(): Run {
    this.#wakeups = { listen: (ioredis(this.redis).wakeups as Wakeups).listen, independent: true };
    return this;
  }

  /** Creates the locks of another process. */
  locks(options?: LocksOptions): Locks {
    const transport = { ...this.server.transport(), wakeups: this.#wakeups };
    return this.#track(createLocks(transport, { ...DEFAULTS, prefix: this.prefix, ...options }));
  }

  /** Creates locks that take several names one by one, and then join them. */
  withoutGetMany(): Locks {
    const { getMany, ...transport } = this.server.transport();
    return this.#track(createLocks(transport, { ...DEFAULTS, prefix: this.prefix }));
  }

  /** Creates the locks of a process whose callers hand a lock to each other directly. */
  inOneProcess(): Locks {
    const transport = { ...this.server.transport(), wakeups: ioredis(this.redis).wakeups, sharesProcess: true };
    return this.#track(createLocks(transport, { ...DEFAULTS, prefix: this.prefix }));
  }

  onQuorum(): Locks {
    const servers = SUFFIXES.map((suffix) => this.server.transport(suffix));
    return this.#track(createLocks(quorum(servers, { maxTtl: 0 }), { ...DEFAULTS, prefix: this.prefix }));
  }

  #track(locks: Locks): Locks {
    this.#opened.push(locks);
    return locks;
  }

  async untilQueued(count: number): Promise<void> {
    const locks = this.locks();
    await until(async () => (await locks.query("a")).waiting === count, `${count} callers were not queued`);
  }

  /** Nobody else gets the lock, and Redis keeps it for as long as its holder believes. */
  async expectHeld(lease: Lease | SharedLease, name: string = lease.name): Promise<void> {
    expect(await outcome(this.locks().tryAcquire(name)), "another caller").not.toMatchObject({ value: { held: true } });

    const keys =
      lease.mode === "shared" ? [this.prefix + name, HOLDERS_PREFIX + this.prefix + name] : [this.prefix + name];
    for (const key of keys) expect(await this.redis.pttl(key), `the TTL of ${key}`).toBeGreaterThan(lease.remaining());
  }

  /** The lock becomes free long before its TTL ends, and its next holder gets a larger fencing token. */
  async expectFree(lastFence: number, name = "a", locks: Locks = this.locks()): Promise<void> {
    expect(await locks.request(name, ({ fence }) => fence), "the next fencing token").toBeGreaterThan(lastFence);
  }

  /** Closes the locks and removes the keys. Resolves to those that had no TTL. */
  async close(): Promise<string[]> {
    await Promise.all(this.#opened.splice(0).map((locks) => locks.close()));

    const lockKeys = ["a", "b", "c"].flatMap((name) => ["", ...SUFFIXES].map((suffix) => this.prefix + name + suffix));
    const knownKeys = lockKeys.flatMap((key) => ["", ...AUXILIARY_PREFIXES].map((auxiliary) => auxiliary + key));
    const keys = [...new Set([...knownKeys, ...this.server.scriptKeys])];
    const ttls = await Promise.all(keys.map((key) => this.redis.pttl(key)));
    await this.redis.del(`${this.prefix}counter`, ...keys);
    return keys.filter((_, index) => ttls[index] === -1);
  }

  /** Like `close`, but checks that every key expires. */
  async end(): Promise<void> {
    expect(await this.close(), "keys without a TTL").toEqual([]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
