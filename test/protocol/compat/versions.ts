import { database } from "../../../adapters/database.ts";
import { durableObject, LocksObject } from "../../../adapters/durable-object.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { mongodb } from "../../../adapters/mongodb.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { isOverdue, lastRun, runScheduled, schedule } from "../../../src/cron.ts";
import { type AcquireOptions, createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { deleteResult, singleFlight } from "../../../src/single-flight.ts";
import * as frozenBuild from "./released/45c962df.js";

/** The exports that the tests need from each version. */
export type Version = typeof frozenBuild;

export const released: Version = frozenBuild;
export const today: Version = {
  createLocks,
  database,
  deleteResult,
  durableObject,
  LocksObject,
  ioredis,
  isOverdue,
  lastRun,
  memory,
  mongodb,
  quorum,
  runScheduled,
  schedule,
  singleFlight,
  upstash,
};
export const VERSIONS: Record<string, Version> = { released, today };

/** Each version, once as the holder and once as the contender. */
export const PAIRS: { holder: string; other: string; ours: Version; theirs: Version }[] = [
  { holder: "the release", other: "this version", ours: released, theirs: today },
  { holder: "this version", other: "the release", ours: today, theirs: released },
];

/** One caller in a process. It polls over REST and uses pub/sub over TCP. */
export interface Caller {
  over: "TCP" | "REST";
  options: AcquireOptions;
}

const tcp = (options: AcquireOptions = {}): Caller => ({ over: "TCP", options });
const rest = (options: AcquireOptions = {}): Caller => ({ over: "REST", options });

/** The locks that all versions compete for, each with the callers that every process runs for it. */
export const CONTESTED: Record<string, Caller[]> = {
  TCP: [tcp(), tcp()],
  "TCP, fair": [tcp({ fair: true }), tcp({ fair: true })],
  "TCP, no fence": [tcp({ fence: false }), tcp({ fence: false })],
  REST: [rest(), rest()],
  "REST, fair": [rest({ fair: true }), rest({ fair: true })],
  "TCP beside REST": [tcp(), rest()],
  "limit: 2": [tcp({ limit: 2 }), rest({ limit: 2 })],
  "a reader and a writer": [tcp({ mode: "shared" }), rest()],
  "a writer and a reader": [tcp(), rest({ mode: "shared" })],
};

/** The minimum number of acquisitions per caller. */
export const TURNS = 2;
