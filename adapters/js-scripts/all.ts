import { NAMES } from "../../src/protocol/all.ts";
import type { ScriptName } from "../../src/protocol/signatures.ts";
import { flightAcquire, flightQuery, flightStore } from "./flight-scripts.ts";
import { acquire, extend, force, join, query, release, type ScriptPort, scan, storingResult } from "./lock-scripts.ts";
import { queueAcquire, queueRelease } from "./queue-scripts.ts";
import { quorumAcquire, quorumExtend, quorumQuery, quorumRelease, quorumRepair } from "./quorum-scripts.ts";
import { sharedAcquire, sharedExtend, sharedQuery, sharedRelease } from "./shared-scripts.ts";

/** The JavaScript port of each script. The type makes a missing port a compile error. */
export const PORTS: Readonly<Record<ScriptName, ScriptPort>> = {
  acquire,
  extend,
  release,
  force,
  query,
  scan,
  join,
  "queue-acquire": queueAcquire,
  "queue-release": queueRelease,
  "shared-acquire": sharedAcquire,
  "shared-extend": sharedExtend,
  "shared-release": sharedRelease,
  "shared-query": sharedQuery,
  // These backends never lose their locks in a restart, so the reply omits the run ID and the uptime.
  "quorum-acquire": quorumAcquire,
  "quorum-extend": quorumExtend,
  "quorum-repair": quorumRepair,
  "quorum-release": quorumRelease,
  "quorum-query": quorumQuery,
  "flight-acquire": flightAcquire,
  "flight-query": flightQuery,
  "flight-store": flightStore,
  "result-release": storingResult(release),
  "result-queue-release": storingResult(queueRelease),
};

/** Looks up the port of a script by its Lua source. */
export const portOf = (script: string): ScriptPort | undefined => PORTS[NAMES.get(script) as ScriptName];
