import { busySuite } from "./busy/suite.ts";
import { cacheSuite } from "./cache/suite.ts";
import { databaseSuite } from "./database/suite.ts";
import { failoverSuite } from "./failover/suite.ts";
import { isolateSuite } from "./isolate/suite.ts";
import { lossesSuite } from "./losses/suite.ts";
import { overloadSuite } from "./overload/suite.ts";
import { quorumSuite } from "./quorum/suite.ts";
import type { Suite } from "./support/suite.ts";
import { billedSuite } from "./workloads/billed.ts";
import { coldSuite } from "./workloads/cold.ts";
import { flightSuite } from "./workloads/flight.ts";
import { manyRestSuite } from "./workloads/many-rest.ts";
import { multiKeySuite } from "./workloads/multi-key.ts";
import { namesSuite } from "./workloads/names.ts";
import { processesSuite } from "./workloads/processes.ts";
import { randomSuite } from "./workloads/random.ts";
import { eventsSuite, restSuite } from "./workloads/rest.ts";
import { schedulesSuite } from "./workloads/schedules.ts";
import { uncontendedSuite } from "./workloads/uncontended.ts";
import { waitersSuite } from "./workloads/waiters.ts";

/** The suites that use a single healthy backend. */
export const WORKLOADS: readonly Suite[] = [
  uncontendedSuite,
  namesSuite,
  multiKeySuite,
  randomSuite,
  processesSuite,
  waitersSuite,
  flightSuite,
  cacheSuite,
  schedulesSuite,
  coldSuite,
  manyRestSuite,
  restSuite,
  eventsSuite,
  billedSuite,
  isolateSuite,
];

export const SUITES: readonly Suite[] = [
  ...WORKLOADS,
  quorumSuite,
  databaseSuite,
  busySuite,
  failoverSuite,
  lossesSuite,
  overloadSuite,
];
