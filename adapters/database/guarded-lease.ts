import { LockOptionsError } from "../../src/api/errors.ts";
import type { SharedLease } from "../../src/api/lease.ts";
import { holdOf } from "../../src/core/lease/hold-of.ts";
import { rejectOption } from "../../src/core/validation.ts";
import { termsOf } from "../../src/protocol/token.ts";
import { USE_ONE_VERSION } from "../../src/protocol/version.ts";
import { HOUR } from "../row-store/row.ts";
import type { GuardedLease } from "./dialect.ts";
import { rowKeyOf } from "./row-key.ts";

/** Reads what a guard needs from a lease, or throws if it cannot be guarded. */
export function toGuardedLease(lease: SharedLease): GuardedLease {
  const hold = holdOf(lease);
  if (typeof lease?.release !== "function") rejectOption("lease", lease, "a lease from request, acquire or restore");
  if (!hold) {
    throw new LockOptionsError(`This lease was created by another version of holdfast. ${USE_ONE_VERSION}.`);
  }

  // The other backends of the quorum can grant the lock without this one.
  if (hold.context.store.servers) {
    throw new LockOptionsError("A quorum lease cannot be guarded. Acquire the lock in this database alone.", {
      lockName: lease.name,
    });
  }

  // All holders share one fencing token, so a stale holder would pass even after its permit went to another.
  const { keys, claim } = hold.first;
  const { isShared, limit } = termsOf(claim.token);
  if (isShared && limit < Infinity) {
    throw new LockOptionsError(
      'A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit.',
      { lockName: lease.name },
    );
  }

  const { name, names = [name], fence } = lease;
  const prefix = keys.lock.slice(0, -keys.name.length);
  // PostgreSQL's timeouts have 31 bits, and waiters only remember a stalled transaction for two days.
  const ttl = Math.min(hold.first.ttl, 24 * HOUR);
  return { keys: names.map((each) => rowKeyOf(prefix + each)).toSorted(), name, names, fence, ttl };
}
