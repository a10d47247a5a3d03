import { LockOptionsError } from "../../../../src/api/errors.ts";
import type { SharedLease } from "../../../../src/api/lease.ts";
import { stateOf } from "../../../../src/core/hold/lease-state.ts";
import { USE_ONE_VERSION } from "../../../../src/core/internals-revision.ts";
import { rejectOption } from "../../../../src/core/validation.ts";
import { limitOf } from "../../../../src/protocol/token.ts";
import type { Guarded } from "../../dialect.ts";
import { rowKeyOf } from "../../row-key.ts";

/** Reads what a guard needs from a lease, or throws if it cannot be guarded. SQLite's guard uses this too. */
export function guardedBy(lease: SharedLease): Guarded {
  const leased = stateOf(lease);
  if (typeof lease?.release !== "function") rejectOption("lease", lease, "a lease from request, acquire or restore");
  if (!leased) {
    throw new LockOptionsError(`This lease was created by an incompatible version of holdfast. ${USE_ONE_VERSION}`);
  }

  // The other backends of the quorum can grant the lock without this one.
  if (leased.isOfQuorum) {
    throw new LockOptionsError("A quorum lease cannot be guarded. Acquire the lock in this database alone.", {
      lockName: lease.name,
    });
  }

  // All holders share one fencing token, so a stale holder would pass even after its permit went to another.
  const limit = limitOf(leased.token);
  if (limit > 1 && limit < Infinity) {
    throw new LockOptionsError(
      'A lease with a "limit" cannot be guarded. Acquire the lock exclusively, or with mode: "shared" and no limit.',
      { lockName: lease.name },
    );
  }

  const { name, names = [name], fence } = lease;
  const prefix = leased.keys.lock.slice(0, -leased.keys.name.length);
  return { keys: names.map((each) => rowKeyOf(prefix + each)).sort(), name, names, fence, ttl: leased.ttl };
}
