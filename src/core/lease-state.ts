// Separate from lease-handle.ts, so that a subpath module can read a lease without bundling the core.

import type { Leased } from "./lease-handle.ts";
import { REVISION } from "./revision.ts";

export const LEASED: unique symbol = /* @__PURE__ */ Symbol.for(`holdfast.lease.${REVISION}`);

/** Returns the lock behind a lease, or `undefined` for a lease from an incompatible version. */
export const stateOf = (lease: unknown): Leased | undefined => Object(lease)[LEASED]?.();
