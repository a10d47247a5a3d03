import { conformance } from "../../../src/conformance/index.ts";
import { lastRun, recentRuns, runScheduled } from "../../../src/cron.ts";
import { createLocks } from "../../../src/index.ts";
import { cached, deleteResult, singleFlight } from "../../../src/single-flight.ts";
import { createFullSuite, type Suite } from "./suite.ts";

/** The full suite on the sources. */
export const fullSuite: Suite = createFullSuite({
  conformance,
  createLocks,
  singleFlight,
  cached,
  deleteResult,
  runScheduled,
  lastRun,
  recentRuns,
});
