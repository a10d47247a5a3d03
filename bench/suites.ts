import { databaseSuite } from "./database/suite.ts";
import { failoverSuite } from "./failover/suite.ts";
import { quorumSuite } from "./quorum/suite.ts";
import type { Suite } from "./support/suite.ts";
import { billedSuite } from "./works/billed.ts";
import { flightSuite } from "./works/flight.ts";
import { isolateSuite } from "./works/isolate.ts";
import { namesSuite } from "./works/names.ts";
import { processesSuite } from "./works/processes.ts";
import { randomSuite } from "./works/random.ts";
import { eventsSuite, restSuite } from "./works/rest.ts";
import { uncontendedSuite } from "./works/uncontended.ts";
import { waitersSuite } from "./works/waiters.ts";

/** The suites that use a single backend. */
export const WORKS: readonly Suite[] = [
  uncontendedSuite,
  namesSuite,
  randomSuite,
  processesSuite,
  waitersSuite,
  flightSuite,
  restSuite,
  eventsSuite,
  billedSuite,
  isolateSuite,
];

export const SUITES: readonly Suite[] = [...WORKS, quorumSuite, databaseSuite, failoverSuite];
