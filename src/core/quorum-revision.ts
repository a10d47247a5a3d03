import { LockOptionsError } from "../api/errors.ts";

/**
 * A quorum and `createLocks` use each other's internals, and may come from different copies of the package. Increase
 * this when `Context`, `LockStore` or anything that they pass changes incompatibly.
 */
export const QUORUM_REVISION = 1;

/** Throws unless the other side, a quorum or a context, has the same internals. Older versions have no revision. */
export function assertSameRevision(other: { revision?: number }): void {
  if (other.revision !== QUORUM_REVISION)
    throw new LockOptionsError(
      'quorum() and createLocks() come from incompatible versions of holdfast. Import both from the same version, and run "npm ls holdfast" to find the other one.',
    );
}
