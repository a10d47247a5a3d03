/**
 * The platform's `LockManager` across machines: code written for `navigator.locks` runs on it unchanged.
 *
 * @module holdfast/web-locks
 */
import { platformClock } from "./api/clock.ts";
import { LockOptionsError } from "./api/errors.ts";
import type { Lease } from "./api/lease.ts";
import type { Locks } from "./api/locks.ts";
import type { RequestOptions } from "./api/options.ts";
import type { Signal } from "./api/signal.ts";

/** `"exclusive"`: one holder. `"shared"`: any number of holders, and no exclusive one. */
export type LockMode = "exclusive" | "shared";

/** The lock that a callback gets. */
export interface Lock {
  /** The requested name. */
  readonly name: string;
  /** The requested mode. */
  readonly mode: LockMode;
}

/**
 * Runs while the lock is held: the lock is released when the returned promise has settled. Gets `null` if `ifAvailable` is
 * set and the lock is taken.
 */
export type LockGrantedCallback<T> = (lock: Lock | null) => T;

/** Options of {@link LockManager.request}. */
export interface LockOptions {
  /** Readers (`"shared"`) hold the lock together, a writer alone. @default "exclusive" */
  mode?: LockMode;
  /** Do not wait: if the lock is taken, the callback gets `null`. @default false */
  ifAvailable?: boolean;
  /** Takes the lock from its holder, ahead of all waiters. @default false */
  steal?: boolean;
  /** Ends the wait: the request rejects with the signal's reason. Has no effect once the lock is granted. @default none */
  signal?: Signal;
}

/** A lock that a request holds or waits for. */
export interface LockInfo {
  /** The requested name. */
  name: string;
  /** The requested mode. Missing for a request that waits in another manager, as Redis only counts those. */
  mode?: LockMode;
  /** The id of the request's {@link LockManager}. Missing where {@link mode} is, and for a holder without `owner` label. */
  clientId?: string;
}

/** The result of {@link LockManager.query}. */
export interface LockManagerSnapshot {
  /** One entry for each holder of a lock under the prefix of the locks, in any process. */
  held: LockInfo[];
  /** One entry for each request that waits: first those of this manager, in their order. */
  pending: LockInfo[];
}

/** The interface of the platform's `LockManager`, and assignable to it. */
export interface LockManager {
  /**
   * Calls the callback once it has the lock, and releases the lock when the callback's promise has settled.
   *
   * @returns The callback's result, or its error, once the lock is released.
   * @throws {TypeError} if an argument has a wrong type.
   * @throws {DOMException} `NotSupportedError` if the name begins with `-`, or if options exclude each other; `AbortError`
   *   if the lock was stolen or lost. Its `cause` is the `LockLostError`, unless this same manager stole the lock.
   * @throws {LockBackendError} if Redis refused.
   */
  request<T>(name: string, callback: LockGrantedCallback<T>): Promise<Awaited<T>>;
  /**
   * With options.
   *
   * @throws the signal's reason if `signal` aborted the wait.
   */
  request<T>(name: string, options: LockOptions, callback: LockGrantedCallback<T>): Promise<Awaited<T>>;
  /**
   * Resolves to all locks that are held, and all requests that wait. Sends one request for each name.
   *
   * @throws {LockBackendError} if Redis did not answer, or refused.
   */
  query(): Promise<LockManagerSnapshot>;
}

interface LockRequest {
  name: string;
  mode: LockMode;
  ifAvailable: boolean;
  steal: boolean;
  signal: Signal | undefined;
  callback: LockGrantedCallback<unknown>;
}

const isObject = (value: unknown) => Object(value) === value;

/** Converts the arguments, then checks them, in the order of the specification: Web IDL's conversions come first. */
function readArguments(args: unknown[]): LockRequest {
  if (args.length < 2)
    throw new TypeError("Pass a name and a callback: request(name, callback) or request(name, options, callback).");
  // A template refuses a symbol, which `String()` would convert.
  const name = `${args[0]}`;
  const options = args.length > 2 ? args[1] : undefined;
  if (options !== undefined && options !== null && !isObject(options))
    throw new TypeError("The options must be an object.");
  const { ifAvailable, mode = "exclusive", signal, steal } = Object(options) as Record<string, unknown>;
  const callback = args[args.length > 2 ? 2 : 1];
  const request = {
    name,
    mode: `${mode}`,
    ifAvailable: !!ifAvailable,
    steal: !!steal,
    signal,
    callback,
  } as LockRequest;
  if (request.mode !== "exclusive" && request.mode !== "shared")
    throw new TypeError(`"mode" must be "exclusive" or "shared", but got ${JSON.stringify(request.mode)}.`);
  if (signal !== undefined && typeof Object(signal).aborted !== "boolean")
    throw new TypeError('"signal" must be an AbortSignal.');
  if (typeof callback !== "function") throw new TypeError("The callback must be a function.");

  if (name.startsWith("-")) throw notSupported('Names that begin with "-" are reserved.');
  if (request.steal && request.ifAvailable) throw notSupported('"steal" and "ifAvailable" cannot be used together.');
  if (request.steal && request.mode === "shared") throw notSupported("Only an exclusive lock can be stolen.");
  if (signal && (request.steal || request.ifAvailable))
    throw notSupported('"signal" cannot be used with "steal" or "ifAvailable", because they do not wait.');
  if (request.signal?.aborted) throw request.signal.reason;
  return request;
}

function notSupported(message: string): DOMException {
  return new DOMException(message, "NotSupportedError");
}

/** The error of a request whose lock was stolen or lost. */
function abortError(name: string, cause?: unknown): DOMException {
  const why = cause instanceof Error ? cause.message : `The lock ${JSON.stringify(name)} was stolen.`;
  return Object.defineProperty(new DOMException(why, "AbortError"), "cause", { value: cause });
}

/** The platform allows any string. What Redis cannot store is escaped behind a `-`, which no requested name begins with. */
function keyOf(name: string): string {
  return name && !/\p{Cs}/u.test(name) ? name : `-${JSON.stringify(name).slice(1, -1)}`;
}

function nameOf(key: string): string {
  try {
    return key.startsWith("-") ? JSON.parse(`"${key.slice(1)}"`) : key;
  } catch {
    return key;
  }
}

/** A request that waits for a lock, or holds one. */
interface Request {
  readonly name: string;
  readonly mode: LockMode;
  /** Rejects this request, as another one has taken its lock. */
  steal(): void;
}

class Manager implements LockManager {
  readonly #locks: Locks;
  #clientId: string | undefined;
  readonly #waiting = new Set<Request>();
  readonly #holding = new Set<Request>();

  constructor(locks: Locks, clientId: string | undefined) {
    this.#locks = locks;
    this.#clientId = clientId;
  }

  /** Created at the first use, as Workers have no randomness at import. */
  #id(): string {
    this.#clientId ??= btoa(String.fromCharCode(...platformClock.randomBytes(15)));
    return this.#clientId;
  }

  request<T>(...args: unknown[]): Promise<Awaited<T>> {
    return new Promise((resolve, reject) => {
      const { name, mode, ifAvailable, steal, signal, callback } = readArguments(args);
      const request: Request = { name, mode, steal: () => reject(abortError(name)) };
      /** Whether the callback has returned: after that the only possible error is a loss. */
      let isDone = false;
      const granted = async (lease: Lease | null) => {
        this.#waiting.delete(request);
        // The signal may have aborted after the reply came.
        if (signal?.aborted) throw signal.reason;
        if (lease) {
          this.#hold(request);
          lease.signal.addEventListener("abort", () => reject(abortError(name, lease.signal.reason)));
        }
        try {
          const result = await callback(lease && Object.freeze({ name, mode }));
          isDone = true;
          return result;
        } finally {
          this.#holding.delete(request);
        }
      };
      if (!ifAvailable) this.#waiting.add(request);
      const always: RequestOptions = { fair: true, renew: true, wait: Infinity, maxHold: Infinity };
      const options = { ...always, owner: this.#id() };
      this.#locks.request(keyOf(name), { ...options, mode, ifAvailable, steal, signal }, granted).then(
        (result) => resolve(result as Awaited<T>),
        (error) => {
          this.#waiting.delete(request);
          reject(isDone ? abortError(name, error) : error);
        },
      );
    });
  }

  /** Adds a holder. Rejects the holders whose lock it took, as they would learn of that only at their next renewal. */
  #hold(request: Request): void {
    for (const other of [...this.#holding]) {
      const isBeside = request.mode === "shared" && other.mode === "shared";
      if (other.name === request.name && !isBeside) other.steal();
    }
    this.#holding.add(request);
  }

  async query(): Promise<LockManagerSnapshot> {
    const held: LockInfo[] = [];
    const waiting: { name: string; count: number }[] = [];
    for await (const { name: key, holders, waiting: count = 0 } of this.#locks.list()) {
      const name = nameOf(key);
      for (const { owner, mode = "exclusive" } of holders)
        held.push({ name, mode, ...(owner !== undefined && { clientId: owner }) });
      waiting.push({ name, count });
    }
    const pending: LockInfo[] = [...this.#waiting].map(({ name, mode }) => ({ name, mode, clientId: this.#id() }));
    for (const { name, count } of waiting) {
      const own = pending.filter((each) => each.name === name).length;
      for (let others = count - own; others > 0; others--) pending.push({ name });
    }
    return { held, pending };
  }
}

/**
 * Makes a manager with the interface of `navigator.locks` over these locks. Both take the same locks:
 * `locks.request("x", …)` and `lockManager(locks).request("x", …)` exclude each other.
 *
 * Requests wait until they get the lock, first come, first served, and the library renews a lock while it is held. So the
 * defaults `wait`, `renew`, `maxHold`, `fair` and `owner` of `locks` have no effect here; the others do.
 *
 * @param options `clientId`: the id that `query` shows for locks of this manager, and `locks.query` as their `owner`. Up to
 *   256 bytes in UTF-8; random unless given.
 * @throws {LockOptionsError} if `locks` are not what `createLocks` returns.
 * @example
 * ```ts
 * import { lockManager } from "holdfast/web-locks";
 *
 * const manager = lockManager(locks);
 * await manager.request("invoice:42", async (lock) => console.log(lock?.name, lock?.mode));
 * ```
 */
export function lockManager(locks: Locks, options?: { clientId?: string | undefined }): LockManager {
  if (typeof Object(locks).request !== "function")
    throw new LockOptionsError("lockManager() expects the object that createLocks returns.");
  return new Manager(locks, options?.clientId);
}
