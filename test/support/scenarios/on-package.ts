import { createLocks } from "holdfast";
import { conformance } from "holdfast/conformance";
import { lastRun, recentRuns, runScheduled } from "holdfast/cron";
import { cached, deleteResult, singleFlight } from "holdfast/single-flight";
import { createFullSuite, type Suite } from "./suite.ts";

/** The full suite on the built package, whose scripts are minified. */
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
