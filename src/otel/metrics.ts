import type { Attributes, Meter } from "@opentelemetry/api";
import type { LockEvent } from "../api/events.ts";

/**
 * Records metrics following the semantic conventions: durations are in seconds, and counts have units like `{renewal}`.
 */
export interface Metrics {
  /** Records how long a caller waited, by outcome. */
  recordWait(seconds: number, attributes: Attributes): void;
  /** Records how long a lock was held, by outcome. */
  recordHold(seconds: number, attributes: Attributes): void;
  changeHeldCount(change: 1 | -1, attributes: Attributes): void;
  event(event: LockEvent, attributes: Attributes): void;
}

/**
 * Histogram bucket boundaries, in seconds. Waits mostly use the conventional boundaries for request durations, while
 * holds need longer ones.
 */
const WAIT_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10, 30, 60];
const HOLD_BUCKETS = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600];

export function createMetrics(meter: Meter): Metrics {
  const histogram = (name: string, description: string, explicitBucketBoundaries: number[]) =>
    meter.createHistogram(name, { description, unit: "s", advice: { explicitBucketBoundaries } });
  const counter = (name: string, unit: string, description: string) => meter.createCounter(name, { description, unit });

  const waits = histogram(
    "holdfast.wait.duration",
    "Time spent waiting for a lock, whether or not it was acquired.",
    WAIT_BUCKETS,
  );
  const holds = histogram("holdfast.hold.duration", "Time for which a lock was held.", HOLD_BUCKETS);

  const active = meter.createUpDownCounter("holdfast.hold.active", {
    description: "Locks currently held.",
    unit: "{hold}",
  });

  const contentions = counter(
    "holdfast.contentions",
    "{contention}",
    "Locks that a call found held by another caller. Each held name of a multi-key call counts.",
  );
  const renewals = counter("holdfast.renewals", "{renewal}", "Automatic renewals that succeeded.");
  const losses = counter("holdfast.losses", "{loss}", "Locks that were lost before they were released.");
  const failures = counter(
    "holdfast.failures",
    "{failure}",
    "Requests that the server rejected or did not respond to.",
  );

  return {
    recordWait: (seconds, attributes) => waits.record(seconds, attributes),
    recordHold: (seconds, attributes) => holds.record(seconds, attributes),
    changeHeldCount: (change, attributes) => active.add(change, attributes),
    event({ type, reason, during, repeated }, attributes) {
      if (type === "waiting") contentions.add(1, attributes);
      if (type === "renewed") renewals.add(1, attributes);
      if (type === "lost") losses.add(1, { ...attributes, "holdfast.lost.reason": reason });
      if (type === "failed" && !repeated) failures.add(1, { ...attributes, "holdfast.operation": during });
    },
  };
}
