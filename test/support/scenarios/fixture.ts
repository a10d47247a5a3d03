import type { Fixture as PublishedFixture } from "../../../src/conformance/fixture.ts";
import type { conformance } from "../../../src/conformance/index.ts";
import type { lastRun, recentRuns, runScheduled } from "../../../src/cron.ts";
import type { createLocks } from "../../../src/index.ts";
import type { cached, deleteResult, singleFlight } from "../../../src/single-flight.ts";

/** The functions under test. The scenarios do not import them, so that they can also run on the built package. */
export interface Library {
  conformance: typeof conformance;
  createLocks: typeof createLocks;
  singleFlight: typeof singleFlight;
  cached: typeof cached;
  deleteResult: typeof deleteResult;
  runScheduled: typeof runScheduled;
  lastRun: typeof lastRun;
  recentRuns: typeof recentRuns;
}

export interface Fixture extends PublishedFixture, Library {
  /**
   * The default for the `fair` option. With a wait queue, every grant gets a fencing token, even with `fence: false`.
   */
  readonly fair: boolean;
  /** Pass this as the `waitUntil` option to collect a call's background cleanup. */
  readonly waitUntil: (promise: Promise<unknown>) => void;
  /** Resolves when all cleanups collected so far have finished. */
  cleanedUp(): Promise<void>;
}

/** Registers a test. */
export type Scenario = (name: string, run: (fixture: Fixture) => Promise<void>) => void;

/**
 * Registers a test that a slow machine may be unable to set up. If the test reports that with a function from `pace.ts`,
 * it runs again with the durations passed to `ms` multiplied by 3 and then by 9. Any other failure is final.
 */
export type TimedScenario = (
  name: string,
  run: (fixture: Fixture, ms: (normal: number) => number) => Promise<void>,
) => void;
