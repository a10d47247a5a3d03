// Separate from lease-handle.ts, so that a subpath module can read a lease without bundling the core.
import { VERSION } from "../../protocol/version.ts";
import type { Hold } from "./hold.ts";

export const HOLD: unique symbol = /* @__PURE__ */ Symbol.for(`holdfast.lease.${VERSION}`);

/** Returns the `Hold` behind a lease, or `undefined` for a lease from another version. */
export const holdOf = (lease: unknown): Hold | undefined => Object(lease)[HOLD]?.();
