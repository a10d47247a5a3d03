/**
 * One caller computes a result, and all others get it.
 *
 * @module holdfast/single-flight
 */
import { LockOptionsError } from "./api/errors.ts";
import type { Lease } from "./api/lease.ts";
import type { Locks } from "./api/locks.ts";
import type { AcquireOptions } from "./api/options.ts";
import { keepAlive } from "./core/clean-up.ts";
import type { Inside } from "./core/context.ts";
import { INSIDE } from "./core/context.ts";
import { rejectOption } from "./core/settings.ts";
import { backendError, classify } from "./redis/failures.ts";
import { Call } from "./single-flight/call.ts";
import type { SingleFlightOptions } from "./single-flight/options.ts";
import { FLIGHT_OPTIONS, readFlight } from "./single-flight/options.ts";

export { SingleFlightError } from "./single-flight/error.ts";
export type { SingleFlightOptions };

/**
 * One caller computes the result, and the others get it: those that wait meanwhile, and those that call within `keep`.
 *
 * The computation runs under the lock of this name, which the library renews. The step that releases the lock also stores
 * the result. A caller that lost the lock stores nothing. Every caller gets the result after `encode` and `decode`, also the
 * one that computed it: so you see at the first run that JSON turns a `Date` into a text. **Redis stores the result** for as
 * long as `keep` says, and everyone with access to Redis can read it.
 *
 * @param locks Made by `createLocks` of the same copy of the package.
 * @param name The name of a lock: text of 1 to 1024 bytes in UTF-8. Use it for flights only.
 * @param options How long to store the result, and how to wait for it: `wait` must outlast a computation and the ttl.
 * @param compute Gets the lease: pass on its `signal` and `fence`. If it throws, its own caller gets that error.
 * @returns The result after `decode`. Its type is that of the computed value, but without your own `encode` and `decode` it
 *   has been through JSON: where the type says `Date`, you get a text.
 * @throws {LockTimeoutError} if other callers computed for all of `wait`.
 * @throws {LockLostError} if the lock was lost before Redis stored the result. The error's `result` has it.
 * @throws {LockBackendError} if Redis did not answer, or refused.
 * @throws {SingleFlightError} with `onFailure: "fail"`, if another caller's computation failed.
 * @throws {LockOptionsError} if the name or an option is wrong, or `locks` come from another copy of the package.
 * @example
 * ```ts
 * import { singleFlight } from "holdfast/single-flight";
 *
 * const rates = await singleFlight(locks, "rates:EUR", { keep: "1m", wait: "2m" }, ({ signal }) =>
 *   fetchRates("EUR", { signal }),
 * );
 * ```
 */
export async function singleFlight<Value, Result = Awaited<Value>>(
  locks: Locks,
  name: string,
  options: SingleFlightOptions<Awaited<Value>, Result>,
  compute: (lease: Lease) => Value,
): Promise<Result> {
  return await begin(locks, name, options, compute).result;
}

/**
 * Deletes the stored result for all callers, so that the next one computes. Call it after you changed the data behind the
 * result. When it resolves, Redis stores no result whose computation began before this call: it waits for a computation
 * under way, and deletes its result, too.
 *
 * @param locks Made by `createLocks` of the same copy of the package.
 * @param name The name that `singleFlight` was called with.
 * @param options How to wait for a computation under way.
 * @throws {LockTimeoutError} if other callers computed for all of `wait`. Redis may still store the result then.
 * @throws {LockBackendError} if Redis did not answer, or refused.
 * @throws {LockOptionsError} if the name or an option is wrong, or `locks` come from another copy of the package.
 * @example
 * ```ts
 * import { deleteResult } from "holdfast/single-flight";
 *
 * await database.query("update rates set usd = $1", [1.08]);
 * await deleteResult(locks, "rates:EUR");
 * ```
 */
export async function deleteResult(
  locks: Locks,
  name: string,
  options?: Omit<AcquireOptions, "fence" | "fair">,
): Promise<void> {
  const nothing = { keep: 0, encode: () => "", decode: () => undefined } as const;
  // Not shared: other callers in this process must not get this empty result.
  const { call, result, server } = begin(locks, name, { ...options, ...nothing, fresh: true, share: false }, () => {});
  await result;
  if (!call.isUnconfirmed) return;
  const failure = classify("the release was not confirmed");
  throw backendError(name, "delete the result of", { ...failure, server, hint: "Call deleteResult again" });
}

/** Checks the arguments, and begins a call. */
function begin<Value, Result>(
  locks: Locks,
  name: string,
  options: SingleFlightOptions<Value, Result>,
  compute: (lease: Lease) => unknown,
): { call: Call<Value, Result>; result: Promise<Result>; server: string | undefined } {
  const inside = Object(locks) as Partial<Inside>;
  if (!inside[INSIDE])
    throw new LockOptionsError(
      "singleFlight() needs locks that were created by the same copy of holdfast. Install a single version, and load it only with import or only with require.",
    );
  if (typeof compute !== "function") rejectOption("compute", compute, "a function");
  const own = readFlight(options);
  const { context, settingsFor, keysFor, watch } = inside[INSIDE]();
  const settings = settingsFor({ ...options, fence: true }, true, FLIGHT_OPTIONS);
  if (settings.limit > 1 || settings.steal)
    throw new LockOptionsError(
      'singleFlight does not support "limit", "mode" or "steal", because one caller computes the result for all.',
    );
  const call = new Call(context, keysFor(name), settings, own);
  const result = watch ? watch(name, compute, (watched) => call.run(watched)) : call.run(compute);
  return { call, result: keepAlive(settings.waitUntil, result), server: context.store.transport?.server };
}
