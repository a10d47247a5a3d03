// Validates the result of `handOver`, which may have been through JSON and another process.
import { LockOptionsError } from "../../api/errors.ts";
import type { SerializedLease } from "../../api/lease.ts";
import type { AcquireOptions } from "../../api/options.ts";
import type { StoreSettings } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { isToken, ownerOf, splitTokens } from "../../protocol/token.ts";
import { isCommonSeconds } from "../duration.ts";
import { applyOptions, type RawOptions } from "../options.ts";
import { readDuration, readTtl, rejectOption } from "../validation.ts";
import type { Grant } from "./held-lock.ts";

/** Returns the call's options, overridden by those that the serialized lease carries. */
export function restoredOptions(
  lease: SerializedLease,
  options: AcquireOptions | undefined,
  defaults: RawOptions,
): object {
  // An invalid option is rejected even if the lease overrides it.
  applyOptions(defaults, options);

  const ttl = withUnit(lease.ttl) ?? options?.ttl;
  return {
    ...options,
    ttl,
    maxHold: atLeastTtl(options?.maxHold ?? defaults.maxHold, ttl),
    minHold: withUnit(lease.minHold) ?? options?.minHold,
    fair: lease.fair || options?.fair,
  };
}

/** A bare 500 or 3600 would be rejected as ambiguous. A store such as a Redis hash returns numbers as strings. */
function withUnit(ms: unknown): unknown {
  return typeof ms === "number" || isCommonSeconds(ms) ? `${ms}ms` : ms;
}

/** `extend` may have raised the TTL above `maxHold`, which must not make the lease invalid. */
function atLeastTtl(maxHold: unknown, ttl: unknown): unknown {
  if (maxHold == null || ttl === undefined) return maxHold;
  return Math.max(readDuration("maxHold", maxHold, 0, Infinity), readTtl(ttl));
}

/** The owner is part of the token, so the receiver cannot change it. An instance's default is only meant for new locks. */
function rejectOtherOwner(token: string, owner: string | undefined): void {
  if (owner === undefined) return;
  if (owner === (ownerOf(token) ?? "")) return;

  throw new LockOptionsError(
    'restore() cannot change the "owner" of a lock. Remove the option, or set it in the call that acquires the lock.',
  );
}

export function restoredGrants(
  { token, fence, fair }: SerializedLease,
  names: readonly Keys[],
  settings: StoreSettings,
  owner: string | undefined,
): Grant[] {
  if (typeof token !== "string") rejectOption("token", token, "the token of a lease");

  const tokens = splitTokens(token);
  if (!tokens.every(isToken)) {
    throw new LockOptionsError("The token was not created by holdfast. Pass the object that handOver() returned.");
  }
  if (tokens.length !== names.length) {
    throw new LockOptionsError(
      `The token is for ${tokens.length} locks, but "names" has ${names.length}. Pass the object that handOver() returned.`,
    );
  }

  // MongoDB stores undefined as null.
  const isValidFence = fence == null || (Number.isSafeInteger(fence) && fence > 0);
  if (!isValidFence) rejectOption("fence", fence, "a positive integer");
  for (const each of tokens) rejectOtherOwner(each, owner);

  const shared = { fence: fence ?? undefined, wasQueued: !!fair, isRestored: true };
  return names.map((keys, index) => ({ ...shared, claim: { keys, settings, token: tokens[index] as string } }));
}
