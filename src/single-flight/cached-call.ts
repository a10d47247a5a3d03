import { isLockError, LockTimeoutError } from "../api/errors.ts";
import { addCommitment } from "../core/commitment.ts";
import type { Compute, Internals } from "../core/context.ts";
import { printLine } from "../core/default-log.ts";
import { describeError } from "../core/describe-error.ts";
import { keepAlive } from "../core/keep-alive.ts";
import type { Settings } from "../core/settings.ts";
import { isWellFormedWithin, type Keys } from "../protocol/keys.ts";
import { Bypass } from "./bypass.ts";
import { type CacheSettings, resolveCacheSettings } from "./cache-options.ts";
import { Call } from "./call.ts";
import { beginCooldown } from "./cooldown.ts";
import { SingleFlightError } from "./error.ts";
import { checkEncoded, type FlightSettings } from "./options.ts";

/** A lock's name has at most 1024 bytes, and the cooldown adds its suffix. */
const MAX_NAME_BYTES = 1015;

/** A source that fails within this many milliseconds is answering, as with "not found". A slower one may be overloaded. */
const QUICK_FAILURE = 2000;

/** One call to `cached`, which runs its callback at most once. See "The cache" in docs/internals/protocol.md. */
export class CachedCall<Value, Result> {
  readonly #internals: Internals;
  readonly #name: string;
  readonly #cache: CacheSettings<Value, Result>;
  readonly #callback: () => Value;
  /** The encoded result of the callback, once that has started. */
  #work: Promise<string> | undefined;
  /** The call's own decoded copy of the result. */
  #result: Result | undefined;
  #staleFence: number | undefined;
  #hasRejectedOldResult = false;

  constructor(internals: Internals, name: string, cache: CacheSettings<Value, Result>, callback: () => Value) {
    this.#internals = internals;
    this.#name = name;
    this.#cache = cache;
    this.#callback = callback;
  }

  async run(): Promise<Result> {
    const bypass = new Bypass(this.#internals.context, this.#name);
    const isAnswered = await this.#useCache().catch((error) => this.#recover(error));

    if (!isAnswered) {
      const text = await bypass.run(() => this.#startWork(), this.#cache.maxHold);
      if (!this.#work) await this.#decode(text).catch(() => this.#startWork());
    }
    return this.#result as Result;
  }

  /** Resolves to false if the call has to bypass the cache. */
  async #useCache(): Promise<boolean> {
    if (typeof this.#name === "string" && !isWellFormedWithin(this.#name, MAX_NAME_BYTES)) {
      this.#report("name", `A name that is malformed or longer than ${MAX_NAME_BYTES} bytes is not cached:`);
      return false;
    }

    const keys = this.#internals.keysFor(this.#name);
    const settings = resolveCacheSettings(this.#internals, this.#cache.lockOptions);
    // Nothing would be stored, so the callers would only take turns.
    if (this.#cache.keep + this.#cache.stale === 0) return false;

    const call = this.#createCall(keys, settings, { accept: (text, fence) => this.#accept(text, fence) });
    const waiting = this.#watch(settings, "served", (compute) => this.#waitTwice(call, compute));
    const isAnswered = await keepAlive(settings.waitUntil, waiting);

    if (this.#staleFence) void keepAlive(settings.waitUntil, this.#refresh(keys, settings, this.#staleFence));
    return isAnswered;
  }

  /** One failure may be chance. Resolves to false after a second, quick one, so that the caller gets its own error. */
  async #waitTwice(call: Call<string, string>, compute: Compute): Promise<boolean> {
    const { clock } = this.#internals.context;
    for (let firstFailureAt: number | undefined; ; firstFailureAt = clock.monotonic()) {
      try {
        await call.run(compute);
        return true;
      } catch (error) {
        if (this.#work || !(error instanceof SingleFlightError)) throw error;
        if (firstFailureAt === undefined) continue;
        if (clock.monotonic() - firstFailureAt > QUICK_FAILURE) throw error;
        return false;
      }
    }
  }

  /** Resolves to whether the call has a result despite this error. */
  async #recover(error: unknown): Promise<boolean> {
    if (this.#work) return this.#work.then(() => true);
    if (isLockError(error, "TIMEOUT")) throw cacheTimeoutError(error);
    if (!isLockError(error, "BACKEND") && !isLockError(error, "CLOSED")) throw error;

    this.#report("bypass", "Bypassing the cache for", error.message);
    return false;
  }

  async #accept(text: string, fence: number): Promise<boolean> {
    const { keep, stale, maxHold } = this.#cache;
    // A fencing token is the backend's time in microseconds.
    const age = this.#internals.context.clock.now() - fence / 1000;
    // Another call may have stored it for longer. If our clock is ahead instead, every result looks too old.
    if (age > keep + stale + maxHold && !this.#hasRejectedOldResult) {
      this.#hasRejectedOldResult = true;
      return false;
    }

    try {
      await this.#decode(text);
    } catch {
      return false;
    }
    if (stale > 0 && age > keep) this.#staleFence = fence;
    return true;
  }

  /** Never rejects. A failure is not stored, because it would replace the stale result. */
  async #refresh(keys: Keys, callSettings: Settings, resultsAfter: number): Promise<void> {
    const { context } = this.#internals;
    const settings = { ...callSettings, wait: 0, maxOutage: undefined };
    const endCommitment = addCommitment(context, context.clock.monotonic() + callSettings.wait);
    try {
      if (!(await beginCooldown(this.#internals, this.#name, settings, this.#cache.keep))) return;

      const call = this.#createCall(keys, settings, { resultsAfter, storesFailures: false, share: false });
      await this.#watch(settings, "busy", (compute) =>
        call.run(compute).catch((error) => {
          if (this.#work || !isLockError(error, "TIMEOUT")) throw error;
        }),
      );
    } catch (error) {
      if (!context.isClosed) this.#report("refresh", "Could not refresh the stale result", describeError(error));
    } finally {
      endCommitment();
    }
  }

  /** The `Call` only sees encoded results, because the work can outlast it. */
  #createCall(keys: Keys, settings: Settings, rules: Partial<FlightSettings<string, string>>): Call<string, string> {
    const flight = { ...(this.#cache.flight as FlightSettings<never, never>), encode: String, decode: String };
    return new Call(this.#internals.context, keys, settings, { ...flight, needsConfirmation: true, ...rules });
  }

  /** Passes `run` a computation that ends with its lease, so that the lock is released while the work continues. */
  #watch<T>(settings: Settings, ifNotCalled: "served" | "busy", run: (compute: Compute) => Promise<T>): Promise<T> {
    const compute: Compute = ({ signal }) =>
      new Promise((resolve, reject) => {
        signal.addEventListener("abort", () => reject(signal.reason));
        this.#startWork().then(resolve, reject);
      });
    return this.#internals.watch?.(this.#name, compute, run, ifNotCalled, settings) ?? run(compute);
  }

  #startWork(): Promise<string> {
    this.#work = this.#compute(this.#callback);
    return this.#work;
  }

  /** A result that cannot be decoded is a failure, and must not be stored. */
  async #compute(callback: () => Value): Promise<string> {
    const text = checkEncoded(await this.#cache.flight.encode(await callback()));
    await this.#decode(text);
    return text;
  }

  async #decode(text: string): Promise<void> {
    this.#result = (await this.#cache.flight.decode(text)) as Result;
  }

  /** The caller sees no error, so this is printed even with `onEvent`. The reason may quote a secret part of the name. */
  #report(kind: string, start: string, reason = ""): void {
    const name = this.#name.slice(0, MAX_NAME_BYTES);
    const message = `${start} ${JSON.stringify(name)}. ${reason}`.trimEnd();
    printLine({ kind, name, message, backendText: reason }, this.#internals.context.clock);
  }
}

function cacheTimeoutError({ lockName, waited, attempts, holder }: LockTimeoutError): LockTimeoutError {
  return new LockTimeoutError(
    `Timed out after ${waited} ms waiting for another caller to compute ${JSON.stringify(lockName)}. Give the work a timeout, or increase "maxHold".`,
    { lockName, waited, attempts, holder },
  );
}
