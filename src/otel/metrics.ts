import type { Attributes, Meter } from "@opentelemetry/api";
import type { LockEvent } from "../api/events.ts";

/** Records metrics, in the style of the semantic conventions: durations in s, counts in `{things}`. */
export interface Metrics {
  /** How long a caller waited, by the outcome. */
  waited(seconds: number, attributes: Attributes): void;
  /** How long a lock was held, by the outcome. */
  held(seconds: number, attributes: Attributes): void;
  /** One lock more is held now, or one less. */
  holding(change: 1 | -1, attributes: Attributes): void;
  event(event: LockEvent, attributes: Attributes): void;
}

/** Histogram bounds, in seconds. Those of waits are mostly the conventions' bounds for requests; work takes longer. */
const WAITS = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10, 30, 60];
const HOLDS = [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600];

export function metricsOf(meter: Meter): Metrics {
  const histogram = (name: string, description: string, explicitBucketBoundaries: number[]) =>
    meter.createHistogram(name, { description, unit: "s", advice: { explicitBucketBoundaries } });
  const counter = (name: string, unit: string, description: string) => meter.createCounter(name, { description, unit });

  const waits = histogram(
    "holdfast.wait.duration",
    "Time spent waiting for a lock, whether or not it was acquired.",
    WAITS,
  );
  const holds = histogram("holdfast.hold.duration", "Time for which a lock was held.", HOLDS);
  const upDown = (name: string) =>
    meter.createUpDownCounter(name, { description: "Locks currently held.", unit: "{hold}" });
  const active = upDown("holdfast.hold.active");
  // The same under the name of commit 1e1ffc4, which dashboards may read. The conventions have no plural here.
  const activeHolds = upDown("holdfast.active_holds");
  const contentions = counter(
    "holdfast.contentions",
    "{contention}",
    "Calls that found the lock held by another caller.",
  );
  const renewals = counter("holdfast.renewals", "{renewal}", "Automatic renewals that succeeded.");
  const losses = counter("holdfast.losses", "{loss}", "Locks that were lost before they were released.");
  const failures = counter(
    "holdfast.failures",
    "{failure}",
    "Requests that the server rejected or did not respond to.",
  );

  return {
    waited: (seconds, attributes) => waits.record(seconds, attributes),
    held: (seconds, attributes) => holds.record(seconds, attributes),
    holding(change, attributes) {
      active.add(change, attributes);
      activeHolds.add(change, attributes);
    },
    event({ type, reason, during }, attributes) {
      if (type === "waiting") contentions.add(1, attributes);
      if (type === "renewed") renewals.add(1, attributes);
      if (type === "lost") losses.add(1, { ...attributes, "holdfast.lost.reason": reason });
      if (type === "failed") failures.add(1, { ...attributes, "holdfast.operation": during });
    },
  };
}
