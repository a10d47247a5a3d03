import type { Clock } from "../api/clock.ts";
import type { Locks, WrapOptions } from "../api/locks.ts";
import type { LocksOptions } from "../api/options.ts";
import type { Transport } from "../api/transport.ts";
import { type Context, type HasInternals, INTERNALS, internalsOf } from "../core/context.ts";
import { asyncDisposeMembers } from "../core/disposable.ts";
import { readGrace } from "../core/manage/close.ts";
import { rejectInheritedOptions } from "../core/options.ts";
import { withTimeout } from "../core/send/timers.ts";
import { readObject } from "../core/validation.ts";
import { isWorkerd } from "../core/workerd.ts";
import { withLengthOf } from "../core/wrapper-length.ts";
import { createLocks } from "../create-locks.ts";
import { type FaultyTransport, faulty } from "./faulty.ts";

/** How many microtasks to wait for a healthy release, with a wide margin. `memory()` needs no timer to respond. */
const RESPONSE_MICROTASKS = 100;

/** Locks in memory that each test can reset. Create them with {@link mockLocks}. */
export interface MockLocks {
  /**
   * The locks to give your application, which also work without a reset. They always use the current backend, as does
   * anything that `withOptions` or `wrap` returns.
   *
   * So that a simulated outage does not delay it, `close()` first clears the faults. Outside workerd, it also cancels
   * pending cleanups, and a `release()` that is still retrying rejects. After `grace`, it ends every lease without waiting
   * for its holder. Disposing of the locks calls `close()`, and they stay closed until the next reset.
   */
  readonly locks: Locks;
  /**
   * Switches to a new, empty backend, and returns it so that the test can inject faults. It closes the previous locks,
   * which ends their waiters, leases, leaders and schedules. In workerd, it only clears their faults, because ending
   * another request's work would fail the test run. Stop your own loops first, because their next call uses the new backend.
   * Also reset any storage that checks fencing tokens, because those of two backends are not comparable.
   *
   * `overrides` are options for `createLocks`, and last until the next reset. The options of `withOptions` and of each
   * call take precedence. An invalid option throws a `LockOptionsError`, and nothing is reset.
   */
  readonly resetLocks: (overrides?: LocksOptions) => FaultyTransport;
}

/** What the mock uses between two resets. */
interface Instance {
  backend: FaultyTransport;
  locks: Locks;
}

/**
 * Creates locks in memory that replace your application's locks in tests. See `docs/start/testing.md#mock-your-locks`.
 *
 * @param memory The `memory` function from `holdfast/memory`, which each reset calls with `clock` and `wakeups`.
 * @param options The options for `createLocks`, and `wakeups: false` if your waiters poll in production. They then get
 *   the lock in any order, and `query` does not count them.
 * @throws {TypeError} if `memory` is not a function.
 * @throws {LockOptionsError} if an option is invalid.
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { memory } from "holdfast/memory";
 * import { mockLocks } from "holdfast/testing";
 *
 * const { locks, resetLocks } = mockLocks(memory, { wakeups: false });
 * const job = locks.wrap(() => "ran", { name: "job" });
 *
 * const backend = resetLocks({ maxAttempts: 1 });
 * backend.next("fail", { times: Infinity });
 * await assert.rejects(job(), { code: "BACKEND" });
 *
 * resetLocks();
 * assert.equal(await job(), "ran");
 * ```
 */
export function mockLocks(
  memory: (options: { clock: Clock | undefined; wakeups: boolean | undefined }) => Transport,
  options: LocksOptions & { wakeups?: boolean | undefined } = {},
): MockLocks {
  if (typeof memory !== "function") {
    throw new TypeError(
      'mockLocks() needs the memory function from "holdfast/memory", because each reset calls it. Write mockLocks(memory), not mockLocks(memory()).',
    );
  }

  const { wakeups, ...defaults } = copyOptions(options);
  let current = createInstance(defaults);

  function createInstance(lockOptions: LocksOptions): Instance {
    const backend = faulty(memory({ clock: lockOptions.clock, wakeups }));
    const locks = createLocks(backend, { onEvent() {}, ...lockOptions });
    return { backend, locks };
  }

  // The default value makes its `length` 0. Otherwise, `beforeEach` in Jest and Bun would wait for a `done` callback.
  function resetLocks(overrides: LocksOptions = {}): FaultyTransport {
    const given = isTestContext(overrides) ? {} : copyOptions(overrides);
    const next = createInstance({ ...defaults, ...given });

    // Closing runs a leader's abort listeners synchronously, and they must not acquire locks on the new backend.
    if (isWorkerd()) current.backend.clear();
    else void closeInstance(current);

    current = next;
    return current.backend;
  }

  const close: Locks["close"] = (closeOptions) => closeInstance(current, closeOptions);
  return { locks: createForwardingLocks(() => current.locks, close), resetLocks };
}

/** `beforeEach` passes the test's context. Vitest's is a function, and that of node:test has a `diagnostic` method. */
function isTestContext(value: unknown): boolean {
  return typeof value === "function" || typeof Object(value).diagnostic === "function";
}

/** Leaves out `undefined`, so that it erases no default. The real locks check the names and values. */
function copyOptions<Options>(options: Options): Options {
  rejectInheritedOptions(options);
  return readObject(options, "options", Object.keys(Object(options))) as Options;
}

async function closeInstance({ backend, locks }: Instance, options?: Parameters<Locks["close"]>[0]): Promise<void> {
  const { context } = internalsOf(locks, "mockLocks");
  const grace = readGrace(options);
  const isFirstCall = !context.closing;
  backend.clear();

  // In workerd, a cleanup can belong to another request, and ending it would fail the test run.
  if (!isWorkerd()) void cancelCleanUps(context);

  const closed = locks.close(options);
  if (isFirstCall) void endLeases(context, grace, closed);
  return closed;
}

/** A timer would not do, because it may be fake. */
async function waitForResponses(): Promise<void> {
  for (let turn = 0; turn < RESPONSE_MICROTASKS; turn++) await undefined;
}

/** Cancels the cleanups and releases that are waiting for a retry, or for a response that never comes. */
async function cancelCleanUps({ cleanUps }: Context): Promise<void> {
  const pending = [...cleanUps];

  // Lets a healthy release finish, or an unawaited one would reject.
  await waitForResponses();
  for (const cleanUp of pending) cleanUp.end();
}

/** Keeps `close` from waiting for the holders, because a test may leave a callback pending, and its timers may be fake. */
async function endLeases({ clock, holds }: Context, grace: number, closed: Promise<void>): Promise<void> {
  if (grace > 0) await withTimeout(clock, grace, closed).catch(() => {});

  // Lets `close` end the waits first, so that none of them gets a lock afterward.
  await waitForResponses();
  for (const hold of [...holds]) hold.end();
}

/** Creates locks that look up their target at every call, so that they outlive a reset. */
function createForwardingLocks(getTarget: () => Locks, close: Locks["close"]): Locks {
  // `async` turns an error of `getTarget` into a rejection, as when a reset's `ttl` exceeds a derived `maxHold`.
  const locks: Locks & HasInternals = {
    [INTERNALS]: () => internalsOf(getTarget(), "mockLocks"),
    request: async (...args: unknown[]) => Reflect.apply(getTarget().request, undefined, args),
    acquire: async (...args) => getTarget().acquire(...args),
    tryAcquire: async (...args) => getTarget().tryAcquire(...args),
    query: async (...args: unknown[]) => Reflect.apply(getTarget().query, undefined, args),
    forceRelease: async (...args: unknown[]) => Reflect.apply(getTarget().forceRelease, undefined, args),
    list: (...args) => getTarget().list(...args),
    restore: (...args) => getTarget().restore(...args),

    wrap<This, Args extends unknown[], Result>(fn: (this: This, ...args: Args) => Result, options: WrapOptions<Args>) {
      // Validates the arguments now, as the real locks do.
      getTarget().wrap(fn, options);

      const savedOptions = { ...options };
      return withLengthOf(fn, async function (this: This, ...args: Args) {
        return getTarget().wrap(fn, savedOptions).apply(this, args);
      });
    },

    withOptions(overrides) {
      // Validates the options now, as the real locks do.
      getTarget().withOptions(overrides);

      const savedOverrides = { ...overrides };
      return createForwardingLocks(() => getTarget().withOptions(savedOverrides), close);
    },

    close,
    ...asyncDisposeMembers(() => locks.close()),
  };
  return locks;
}
