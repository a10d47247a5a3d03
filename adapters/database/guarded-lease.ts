import { LockOptionsError } from "../../src/api/errors.ts";
import type { SharedLease } from "../../src/api/lease.ts";
import { stateOf } from "../../src/core/hold/lease-state.ts";
import { rejectOption } from "../../src/core/validation.ts";
import { termsOf } from "../../src/protocol/token.ts";
import { USE_ONE_VERSION } from "../../src/protocol/version.ts";
import type { GuardedLease } from "./dialect.ts";
import { rowKeyOf } from "./row-key.ts";

/** Reads what a guard needs from a lease, or throws if it cannot be guarded. */
export function toGuardedLease(lease: SharedLease): GuardedLease {
  const state = stateOf(lease);
  if (typeof lease?.release !== "function") rejectOption("lease", lease, "a lease from request, acquire or restore");
  if (!state) {
    throw new LockOptionsError(`This lease was created by another version of holdfast. ${USE_ONE_VERSION}.`);
  }

  // The other backends of the quorum can grant the lock without this one.
  if (state.isOfQuorum) {
    throw new LockOptionsError("A quorum lease cannot be guarded. Acquire the lock in this database alone.", {
      lockName: lease.name,
    });
  }

  // All holders share one fencing token, so a stale holder would pass even after its permit went to another.
  const { isShared, limit } = termsOf(state.token);
  if (isShared && limit < Infinity) {
    throw new LockOptionsError(
      'A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit.',
      { lockName: lease.name },
    );
  }

  const { name, names = [name], fence } = lease;
  const prefix = state.keys.lock.slice(0, -state.keys.name.length);
  return { keys: names.map((each) => rowKeyOf(prefix + each)).toSorted(), name, names, fence, ttl: state.ttl };
}
