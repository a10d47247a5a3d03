import { ioredis } from "../../../adapters/ioredis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { type AcquireOptions, createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import * as v1e1ffc4 from "./released/1e1ffc4.js";
import * as v8a1e511 from "./released/8a1e511.js";
import * as vab04b0e from "./released/ab04b0e.js";
import * as vcd281c22 from "./released/cd281c22.js";
import * as vd8d891c from "./released/d8d891c.js";

/** The exports that the tests need from each version. */
export interface Version {
  createLocks: typeof createLocks;
  ioredis: typeof ioredis;
  quorum: typeof quorum;
  singleFlight: typeof singleFlight;
  upstash: typeof upstash;
}

export const today: Version = { createLocks, ioredis, quorum, singleFlight, upstash };

/** The released versions, by commit. The first supports fewer options than this type suggests. */
export const RELEASED: Record<string, Version> = {
  "1e1ffc4": v1e1ffc4 as Version,
  ab04b0e: vab04b0e as Version,
  d8d891c: vd8d891c as Version,
  "8a1e511": v8a1e511 as Version,
  cd281c22: vcd281c22 as Version,
};
export const VERSIONS: Record<string, Version> = { ...RELEASED, today };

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
