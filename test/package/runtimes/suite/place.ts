import type { StationAddress } from "../../../support/rest-station.ts";

/** The settings that the launcher passes to the tests in a runtime. */
export interface Place {
  redisUrl: string;
  /** Begins the names of all keys of this run. */
  prefix: string;
  /** One REST server for each lane: browsers open six connections to a server at most. */
  stations: StationAddress[];
  /** How many tests run side by side in one lane. */
  width: number;
  /** The groups of tests to run. */
  groups: readonly Group[];
  /** The groups that run only the short form of the conformance suite. */
  short: readonly Group[];
  /** What this runtime is known not to have. */
  lacks: Feature[];
  /** A module with the syntax `await using`, for runtimes that import files. */
  using?: string;
}

/** What some runtimes lack, and the library does without. */
export type Feature =
  | "await using"
  | "AbortSignal.any"
  | "Promise.withResolvers"
  | "TCP"
  | "fetch's cache option"
  | "Node's globals"
  | "eval";

/** What the conformance suite is run over; in line, with `fair: true`. */
export type Wire = "memory" | "REST" | "ioredis" | "node-redis" | "memory, in line" | "REST, in line";

export type Group = Wire | "REST faults" | "single flight" | "features";

export interface Test {
  group: Group;
  name: string;
  fn: () => Promise<void>;
}

export interface Result {
  group: Group;
  name: string;
  ms: number;
  error?: string;
}

/** The last line of a runtime's output. */
export interface Report {
  version: string;
  results: Result[];
}
