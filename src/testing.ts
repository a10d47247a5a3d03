/**
 * Utilities for testing code that uses locks: a mock, a virtual clock and fault injection. For examples, see
 * `docs/start/testing.md` and `docs/start/testing-clocks.md`.
 *
 * @module holdfast/testing
 */

export { dateClock } from "./testing/date-clock.ts";
export type { Fault, FaultOptions, FaultyRequest, FaultyTransport } from "./testing/faulty.ts";
export { faulty } from "./testing/faulty.ts";
export type { MockLocks } from "./testing/mock-locks.ts";
export { mockLocks } from "./testing/mock-locks.ts";
export type { VirtualClock } from "./testing/virtual-clock.ts";
export { virtualClock } from "./testing/virtual-clock.ts";
