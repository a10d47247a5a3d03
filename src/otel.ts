/**
 * OpenTelemetry spans and metrics. Needs `@opentelemetry/api` 1.9 or later, an optional peer dependency.
 *
 * @module holdfast/otel
 */
import type { Meter, Tracer } from "@opentelemetry/api";
import { context, metrics, trace } from "@opentelemetry/api";
import type { Clock } from "./api/clock.ts";
import { platformClock } from "./api/clock.ts";
import { isLockError } from "./api/errors.ts";
import type { LockEvent } from "./api/events.ts";
import type { Lease } from "./api/lease.ts";
import type { Locks, WrapOptions } from "./api/locks.ts";
import type { AcquireOptions, RequestOptions } from "./api/options.ts";
import type { Signal } from "./api/signal.ts";
import type { Inside } from "./core/context.ts";
import { INSIDE } from "./core/context.ts";
import type { Metrics } from "./otel/metrics.ts";
import { metricsOf } from "./otel/metrics.ts";
import type { Call, HoldSpan, Recorder } from "./otel/spans.ts";
import { recorder, within } from "./otel/spans.ts";

/** Options of {@link instrument}. */
export interface InstrumentOptions {
  /** Makes the spans. @default the global provider's when `instrument` is called, under the name `holdfast` */
  tracer?: Tracer | undefined;
  /** Makes the metrics. @default the global provider's at the first use, under the name `holdfast` */
  meter?: Meter | undefined;
  /**
   * Turns the name of a lock into the attribute `holdfast.lock.name` of metrics. Return one text for a group of locks, such
   * as `invoice` for `invoice:42`: each text is a series of its own. If it throws, the metric has no name.
   * @default none: only spans have the name
   */
  nameInMetrics?: ((name: string) => string | undefined) | undefined;
  /** Measures the durations in metrics, which are in seconds. Pass the clock of `createLocks`. @default the platform's */
  clock?: Clock | undefined;
}

/** The result of {@link instrument}. */
export interface Instrumentation {
  /** For `createLocks`: counts the events, and adds them to the spans. */
  onEvent(event: LockEvent): void;
  /**
   * Returns the same locks with a span and a duration for each wait and each hold. They and their leases behave as before.
   */
  traced(locks: Locks): Locks;
}

/**
 * Makes spans and metrics with `@opentelemetry/api`. Each wait is a span `holdfast.wait` and each hold a span
 * `holdfast.hold`, both children of the span that is active at the call. The callback of `request` runs within the span of
 * its hold. `docs/observability.md` lists names, attributes and units.
 *
 * @example
 * ```ts
 * import { createLocks } from "holdfast";
 * import { memory } from "holdfast/memory";
 * import { instrument } from "holdfast/otel";
 *
 * const { onEvent, traced } = instrument();
 * const locks = traced(createLocks(memory(), { onEvent }));
 * await locks.request("invoice:42", (lease) => charge({ invoice: 42, fence: lease.fence }));
 * ```
 */
export function instrument(options: InstrumentOptions = {}): Instrumentation {
  const { tracer = trace.getTracer("holdfast"), meter, nameInMetrics, clock = platformClock } = options;
  let made: Metrics | undefined;
  // At the first use: a global meter that is taken before the SDK has started never has an effect.
  const measured = () => {
    made ??= metricsOf(meter ?? metrics.getMeter("holdfast"));
    return made;
  };
  const record = recorder(tracer, measured, clock, nameInMetrics);
  return { onEvent: record.reported, traced: (locks) => traced(locks, record) };
}

function traced(locks: Locks, record: Recorder): Locks {
  type Callback = (lease: Lease | null) => unknown;

  /** Passes `ask` a callback that runs in the hold's span. If `ask` never calls it, another caller's result was served. */
  async function watch<T>(name: Name, callback: Callback, ask: (watched: Callback) => Promise<T>): Promise<T> {
    const parent = context.active();
    const wait = record.wait([name].flat(), parent);
    let held: HoldSpan | undefined;
    let failure: unknown;
    try {
      const result = await context.with(wait.inside, () =>
        ask((lease) => {
          wait.settle(lease ? "acquired" : "busy");
          if (!lease) return context.with(parent, () => callback(lease));
          held = record.hold(wait.call, lease, parent);
          return context.with(held.inside, () => callback(lease));
        }),
      );
      wait.settle("served");
      return result;
    } catch (error) {
      failure = error;
      wait.fail(error);
      throw error;
    } finally {
      const lost = isLockError(failure, "LOST") && [name].flat().includes(`${failure.lockName}`) && failure.reason;
      held?.end(lost ? { outcome: "lost", reason: lost } : { outcome: "released" }, failure);
      held?.close(failure);
    }
  }

  async function request(name: Name, options: RequestOptions, callback?: Callback): Promise<unknown> {
    if (typeof callback !== "function") return locks.request(name, options, callback as never);
    return watch(name, callback, (watched) => locks.request(name, options, watched));
  }

  async function take<T extends Lease | null>(name: Name, ask: () => Promise<T>): Promise<T> {
    const parent = context.active();
    const wait = record.wait([name].flat(), parent);
    try {
      const lease = await context.with(wait.inside, ask);
      wait.settle(lease ? "acquired" : "busy");
      return lease && (handle(lease, wait.call, record.hold(wait.call, lease, parent)) as T);
    } catch (error) {
      wait.fail(error);
      throw error;
    }
  }

  const inside = (locks as Partial<Inside>)[INSIDE];
  return {
    ...locks,
    ...(inside && { [INSIDE]: () => ({ ...inside(), watch }) }),
    request: (async (name: Name, options: RequestOptions | Callback, callback?: Callback) =>
      typeof options === "function"
        ? request(name, {}, options)
        : request(name, options, callback)) as Locks["request"],
    acquire: (name, options) => take(name, () => locks.acquire(name, options)),
    tryAcquire: (name, options) => take(name, () => locks.tryAcquire(name, options)),
    restore: (serialized, options) => restored(locks.restore(serialized, options), record),
    wrap<This, Args extends unknown[], Result>(fn: (this: This, ...args: Args) => Result, options: WrapOptions<Args>) {
      locks.wrap(fn, options);
      const { name, ...rest } = options;
      return async function (this: This, ...args: Args): Promise<Awaited<Result>> {
        const own = typeof name === "function" ? name(...args) : name;
        const call = (lease: Lease | null) => (lease ? fn.apply(this, args) : undefined);
        return request(own, rest, call) as Promise<Awaited<Result>>;
      };
    },
    withOptions: (overrides: AcquireOptions) => traced(locks.withOptions(overrides), record),
  };
}

type Name = string | readonly string[];

/** A lease whose methods also end the span. Like the lease itself it has no properties of its own. */
function handle(lease: Lease, call: Call, held: HoldSpan): Lease {
  const inside = within(call, held.inside);
  closeWhenLost(held, lease.signal);

  async function release(): Promise<boolean> {
    try {
      const freed = await context.with(inside, () => lease.release());
      held.end({ outcome: freed ? "released" : "lost" });
      held.close();
      return freed;
    } catch (error) {
      held.end({ outcome: "not released" }, error);
      held.close(error);
      throw error;
    }
  }

  return over(lease, {
    release,
    async [Symbol.asyncDispose]() {
      await context.with(inside, () => lease[Symbol.asyncDispose]());
      // The lease is released already: this returns the same answer without another request.
      await release().catch(() => {});
    },
    handOver() {
      const serialized = lease.handOver();
      held.end({ outcome: "handed over" });
      held.close();
      return serialized;
    },
  });
}

/** A function of its own: a listener that was made where the lease is in scope would keep the lease from being collected. */
function closeWhenLost(held: HoldSpan, signal: Signal): void {
  signal.addEventListener("abort", () => held.close());
}

/** The hold of a restored lease begins when Redis has confirmed it. */
function restored(lease: Lease, record: Recorder): Lease {
  const call: Call = { names: [lease.name], sent: 0, renewals: 0 };
  let own: Lease | undefined;

  async function confirming<T>(ask: () => Promise<T>): Promise<T> {
    const parent = context.active();
    const answer = await context.with(within(call, parent), ask);
    if (lease.held) own ??= handle(lease, call, record.hold(call, lease, parent));
    return answer;
  }

  return over(lease, {
    verify: () => confirming(() => lease.verify()),
    extend: (ttl) => confirming(() => lease.extend(ttl)),
    release: () => (own ?? lease).release(),
    [Symbol.asyncDispose]: () => (own ?? lease)[Symbol.asyncDispose](),
    handOver: () => (own ?? lease).handOver(),
  });
}

function over(lease: Lease, members: Partial<Lease>): Lease {
  return Object.create(Object.create(lease, Object.getOwnPropertyDescriptors(members)));
}
