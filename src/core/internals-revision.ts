import { LockOptionsError } from "../api/errors.ts";

/**
 * The revision of the internals that subpath modules share with `createLocks`. They may come from different copies of
 * the package: its ESM and CommonJS builds, two bundles, or two versions. Released versions have this revision, so
 * the names in test/protocol/compat/contract.ts must stay, with their meanings. Every other internal name is free.
 */
export const REVISION = 4;

/** Ends the message of an error about an object from another version. */
export const USE_ONE_VERSION = 'Use one version, and run "npm ls holdfast" to find the other.';

/** Throws unless the other side, a quorum or a context, has the same internals. Older versions have no revision. */
export function assertSameRevision(other: { revision?: number }): void {
  if (other.revision !== REVISION) {
    throw new LockOptionsError(
      `quorum() and createLocks() come from incompatible versions of holdfast. ${USE_ONE_VERSION}`,
    );
  }
}
