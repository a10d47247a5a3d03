/**
 * One lock over several independent servers (Redlock).
 *
 * @module holdfast/quorum
 */
import { LockOptionsError } from "./api/errors.ts";
import type { Duration } from "./api/options.ts";
import type { Transport } from "./api/transport.ts";
import type { Context } from "./core/context.ts";
import { readDuration, readObject, rejectOption, rejectValue } from "./core/settings.ts";
import { OpenQuorum } from "./quorum/open-quorum.ts";
import { createQuorumStore } from "./quorum/quorum-store.ts";
import { Server } from "./quorum/server.ts";
import { assertTransport } from "./redis/transport-check.ts";

/** Options of {@link quorum}. */
export interface QuorumOptions {
  /**
   * How many stores have to grant a lock: a whole number from the majority up to all. Fewer could grant one lock twice.
   * @default the majority: half of the stores, rounded down, and one
   */
  quorum?: number | undefined;
  /**
   * The limit on one store's answer, 1 ms or more, never more than `commandTimeout`. A store that answers later counts as
   * failed, and the library releases what it granted. Callers wait for this limit only if too few other stores answer.
   * @default a tenth of the ttl, but 100 ms at least
   */
  timeout?: Duration | undefined;
  /**
   * The longest ttl of any lock over these stores, in any program. A server that has been running for less may have
   * forgotten a lock, so its grants do not count (the *delayed restart* of Redlock). A call with a longer ttl is refused
   * with a `LockOptionsError`. 0 or more; `0` if no server ever forgets (`appendonly yes` and `appendfsync always`).
   * @default the ttl of the call
   */
  maxTtl?: Duration | undefined;
}

/** Several independent stores, for `createLocks` of the same version of holdfast. {@link quorum} makes them one. */
export interface Quorum {
  /** How many stores there are. */
  readonly size: number;
  /** How many have to grant a lock. */
  readonly majority: number;
  /** @internal What `createLocks` makes of it. */
  open(context: object): object;
}

/**
 * Makes one transport of several independent Redis servers: a caller holds a lock if a majority of them granted it. So locks
 * still work while a minority of the servers fails.
 *
 * This is Redlock with what was learned since. Each store has its own time limit. The library releases late grants. A
 * renewal restores a lock where it is missing. Grants of a restarted server do not count for a while. A second round trip
 * agrees on the fence. `docs/guarantees.md` says what this promises, and what one server with fences does better.
 *
 * After Salvatore Sanfilippo, "Distributed Locks with Redis" (Redlock), and Martin Kleppmann, "How to do distributed
 * locking", 2016.
 *
 * @param stores Transports, of any kind and mixed, each to another server. The servers share nothing, and none is a replica
 *   of another. An odd number makes the best use of them: three or five.
 * @param options How many stores have to grant a lock, and how long each may take.
 * @throws {LockOptionsError} if the list is empty, has a store twice, or has an entry that is not a transport, or if an
 *   option is wrong.
 * @example
 * ```ts
 * import { Redis } from "ioredis";
 * import { createLocks } from "holdfast";
 * import { ioredis } from "holdfast/ioredis";
 * import { quorum } from "holdfast/quorum";
 *
 * const stores = ["redis://red", "redis://green", "redis://blue"].map((url) => ioredis(new Redis(url)));
 * const locks = createLocks(quorum(stores), { ttl: "10s" });
 * ```
 */
export function quorum(stores: readonly Transport[], options?: QuorumOptions): Quorum {
  if (!Array.isArray(stores) || !stores.length)
    rejectValue("The first argument of quorum()", stores, "a non-empty array of adapters");
  const transports: readonly Transport[] = stores.map(assertTransport);
  const size = transports.length;
  if (new Set(transports).size < size)
    throw new LockOptionsError(
      "The same adapter was passed to quorum() twice, so it would have two votes. Remove the duplicate.",
    );
  const all: QuorumOptions = readObject(options ?? {}, "options", ["quorum", "timeout", "maxTtl"]);
  const least = Math.floor(size / 2) + 1;
  const { quorum: majority = least } = all;
  if (!Number.isInteger(majority) || majority < least || majority > size)
    rejectOption("quorum", majority, `an integer from ${least} (the majority) to ${size}`);
  const timeout = all.timeout === undefined ? undefined : readDuration("timeout", all.timeout, 1, Infinity);
  const maxTtl = all.maxTtl === undefined ? undefined : readDuration("maxTtl", all.maxTtl, 0, Infinity);
  return {
    size,
    majority,
    open: (context) => {
      const servers = transports.map((transport) => new Server(transport, context as Context, maxTtl));
      return createQuorumStore(new OpenQuorum(context as Context, servers, majority, timeout), maxTtl);
    },
  };
}
