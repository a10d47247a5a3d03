/** Type-checked but never run: compares the current declarations with the released ones. */
import type * as Now from "holdfast";
import type * as Command from "holdfast/command";
import type * as Conformance from "holdfast/conformance";
import type * as Database from "holdfast/database";
import type * as Decorators from "holdfast/decorators";
import type * as Diagnostics from "holdfast/diagnostics";
import type * as DurableObject from "holdfast/durable-object";
import type * as Ioredis from "holdfast/ioredis";
import type * as Memory from "holdfast/memory";
import type * as NodeRedis from "holdfast/node-redis";
import type * as Otel from "holdfast/otel";
import type * as Quorum from "holdfast/quorum";
import type * as SingleFlight from "holdfast/single-flight";
import type * as Testing from "holdfast/testing";
import type * as Upstash from "holdfast/upstash";
import type * as UpstashSubscribe from "holdfast/upstash-subscribe";
import type * as WebLocks from "holdfast/web-locks";
import type * as First from "./released/1e1ffc4.js";
import type * as Fourth from "./released/8a1e511.js";
import type * as Second from "./released/ab04b0e.js";
import type * as Third from "./released/d8d891c.js";

/** Asserts that `Given` is assignable to `Wanted`. */
type Fits<Wanted, Given extends Wanted> = Given;

/** Output types keep all their members. A union must not grow, because that would break exhaustive checks. */
export type Receives = [
  Fits<First.Locks, Now.Locks>,
  Fits<First.Lease, Awaited<ReturnType<Now.Locks["acquire"]>>>,
  Fits<First.SerializedLease, Now.SerializedLease>,
  Fits<First.LockSnapshot, Now.LockSnapshot>,
  Fits<First.LockHolder, Now.LockHolder>,
  Fits<First.LockEvent, Now.LockEvent>,
  Fits<First.LockProgressEvent, Now.LockProgressEvent>,
  Fits<First.LockLossEvent, Now.LockLossEvent>,
  Fits<First.LockFailureEvent, Now.LockFailureEvent>,
  Fits<First.LockErrorCode, Now.LockErrorCode>,
  Fits<First.LostReason, Now.LostReason>,
  Fits<First.LockErrorByCode, Now.LockErrorByCode>,
  Fits<First.Signal, Now.Signal>,
  Fits<First.Transport, Now.Transport>,
  Fits<First.MemoryTransport, Memory.MemoryTransport>,
  Fits<First.FaultyTransport, Testing.FaultyTransport>,
  Fits<First.VirtualClock, Testing.VirtualClock>,
  Fits<First.Instrumentation, Otel.Instrumentation>,
];

/** Input types still accept everything that they accepted before. */
export type HandsIn = [
  Fits<Now.AcquireOptions, First.AcquireOptions>,
  Fits<Now.RequestOptions, First.RequestOptions>,
  Fits<Now.LocksOptions, First.LocksOptions>,
  Fits<Now.WrapOptions<[string]>, First.WrapOptions<[string]>>,
  Fits<Now.SerializedLease, First.SerializedLease>,
  Fits<Now.LostReason, First.LostReason>,
  Fits<Now.LockErrorCode, First.LockErrorCode>,
  Fits<Now.LockEvent, First.LockEvent>,
  Fits<Now.Transport, First.Transport>,
  Fits<Now.Clock, First.Clock>,
  Fits<Now.Duration, First.Duration>,
  Fits<Now.RetryOptions, First.RetryOptions>,
  Fits<Now.WaitUntil, First.WaitUntil>,
  Fits<Now.Wakeups, First.Wakeups>,
  Fits<Command.CommandOptions, First.CommandOptions>,
  Fits<Conformance.ConformanceOptions, First.ConformanceOptions>,
  Fits<Decorators.LockedOptions<object, [string]>, First.LockedOptions<object, [string]>>,
  Fits<Diagnostics.DiagnosticsChannels, First.DiagnosticsChannels>,
  Fits<Otel.InstrumentOptions, First.InstrumentOptions>,
  Fits<Quorum.QuorumOptions, First.QuorumOptions>,
  Fits<SingleFlight.SingleFlightOptions<Date, number>, First.SingleFlightOptions<Date, number>>,
  Fits<Testing.FaultOptions, First.FaultOptions>,
  Fits<Upstash.UpstashOptions, First.UpstashOptions>,
];

/** The output and input types that ab04b0e added. */
export type Since = [
  Fits<Second.Locks, Now.Locks>,
  Fits<Second.Lease, Awaited<ReturnType<Now.Locks["tryAcquire"]>> & Now.Lease>,
  Fits<Second.SharedLease, Now.SharedLease>,
  Fits<Second.LockSnapshot, Now.LockSnapshot>,
  Fits<Second.LockHolder, Now.LockHolder>,
  Fits<Second.LockManager, WebLocks.LockManager>,
  Fits<Second.LockManagerSnapshot, WebLocks.LockManagerSnapshot>,
  Fits<Now.AcquireOptions, Second.AcquireOptions>,
  Fits<Now.WrapOptions<[string]>, Second.WrapOptions<[string]>>,
  Fits<Decorators.LockedOptions<object, [string]>, Second.LockedOptions<object, [string]>>,
  Fits<Ioredis.IoredisCluster, Second.IoredisCluster>,
  Fits<NodeRedis.NodeRedisSentinel, Second.NodeRedisSentinel>,
  Fits<WebLocks.LockOptions, Second.LockOptions>,
];

/** The same for d8d891c. */
export type SinceThird = [
  Fits<Third.Locks, Now.Locks>,
  Fits<Third.LockEvent, Now.LockEvent>,
  Fits<Third.LocksObject, DurableObject.LocksObject>,
  Fits<Now.LocksOptions, Third.LocksOptions>,
  Fits<Now.Transport, Third.Transport>,
  Fits<DurableObject.LocksNamespace, Third.LocksNamespace>,
  Fits<SingleFlight.SingleFlightOptions<Date, number>, Third.SingleFlightOptions<Date, number>>,
];

/** The same for 8a1e511. */
export type SinceFourth = [
  Fits<Fourth.Locks, Now.Locks>,
  Fits<Fourth.DatabaseTransport, Database.DatabaseTransport>,
  Fits<Database.DatabaseOptions, Fourth.DatabaseOptions>,
  Fits<Database.TransactionOptions, Fourth.TransactionOptions>,
];

/** Removing an optional property would pass the checks above, so the keys are compared too. */
export type Names = [
  Fits<keyof Now.LocksOptions, keyof Second.LocksOptions>,
  Fits<keyof Now.RequestOptions, keyof Second.RequestOptions>,
  Fits<keyof Now.RetryOptions, keyof Second.RetryOptions>,
  Fits<keyof Now.SerializedLease, keyof Second.SerializedLease>,
  Fits<keyof Now.Lease, keyof Second.Lease>,
  Fits<keyof Now.LockSnapshot, keyof Second.LockSnapshot>,
  Fits<keyof Now.LockHolder, keyof Second.LockHolder>,
  Fits<keyof Now.Transport, keyof Second.Transport>,
  Fits<keyof Command.CommandOptions, keyof Second.CommandOptions>,
  Fits<keyof Conformance.ConformanceOptions, keyof Second.ConformanceOptions>,
  Fits<keyof DurableObject.DurableObjectOptions, keyof Third.DurableObjectOptions>,
  Fits<keyof Ioredis.IoredisOptions, keyof Second.IoredisOptions>,
  Fits<keyof NodeRedis.NodeRedisOptions, keyof Second.NodeRedisOptions>,
  Fits<keyof Otel.InstrumentOptions, keyof Second.InstrumentOptions>,
  Fits<keyof Quorum.QuorumOptions, keyof Second.QuorumOptions>,
  Fits<keyof SingleFlight.SingleFlightOptions<1, 1>, keyof Second.SingleFlightOptions<1, 1>>,
  Fits<keyof Testing.FaultOptions, keyof Second.FaultOptions>,
  Fits<keyof Upstash.UpstashOptions, keyof Second.UpstashOptions>,
  Fits<keyof WebLocks.LockOptions, keyof Second.LockOptions>,
];

/** Every function and class still exists, with a compatible signature. */
export type Calls = Fits<
  typeof First & typeof Second & typeof Third & typeof Fourth,
  typeof Now &
    typeof Command &
    typeof Conformance &
    typeof Database &
    typeof Decorators &
    typeof Diagnostics &
    typeof DurableObject &
    typeof Ioredis &
    typeof Memory &
    typeof NodeRedis &
    typeof Otel &
    typeof Quorum &
    typeof SingleFlight &
    typeof Testing &
    typeof Upstash &
    typeof UpstashSubscribe &
    typeof WebLocks
>;
