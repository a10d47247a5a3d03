import { NAMES } from "../../src/protocol/all.ts";
import { type Arguments, readArguments, type ScriptName, splitResult } from "../../src/protocol/signatures.ts";
import { flightAcquire, flightQuery, flightStore } from "./flight-scripts.ts";
import type { Keyspace } from "./keyspace.ts";
import { acquire, extend, force, join, query, release, scan } from "./lock-scripts.ts";
import type { Port, PortKeys, ScriptPort } from "./port.ts";
import { queueAcquire, queueRelease } from "./queue-scripts.ts";
import { quorumAcquire, quorumExtend, quorumQuery, quorumRelease, quorumRepair } from "./quorum-scripts.ts";
import { sharedAcquire, sharedExtend, sharedQuery, sharedRelease } from "./shared-scripts.ts";

function byName<Name extends ScriptName>(name: Name, port: Port<Name, unknown>): ScriptPort {
  return (data, keys, list) => port(data, keys, readArguments(name, list));
}

/** Wraps a release so that it first stores a single-flight result. Throws if the store rejects the result. */
function storingResult<Name extends "release" | "queue-release">(
  name: Name,
  port: (data: Keyspace, keys: PortKeys, args: Arguments<Name>, result: string) => unknown,
): ScriptPort {
  return (data, keys, list) => {
    const [lock] = keys;
    const { releaseList, resultTtl, result } = splitResult(list);
    const { token } = readArguments("release", releaseList);
    if (data.get(lock) === token) data.set(keys.at(-1) as string, result, Number(resultTtl));
    return port(data, keys, readArguments(name, releaseList), result);
  };
}

/** The JavaScript port of each script. The type makes a missing port a compile error. */
export const PORTS: Readonly<Record<ScriptName, ScriptPort>> = {
  acquire: byName("acquire", acquire),
  extend: byName("extend", extend),
  release: byName("release", release),
  force: byName("force", force),
  query: byName("query", query),
  scan: byName("scan", scan),
  join: byName("join", join),
  "queue-acquire": byName("queue-acquire", queueAcquire),
  "queue-release": byName("queue-release", queueRelease),
  "shared-acquire": byName("shared-acquire", sharedAcquire),
  "shared-extend": byName("shared-extend", sharedExtend),
  "shared-release": byName("shared-release", sharedRelease),
  "shared-query": byName("shared-query", sharedQuery),
  // These backends never lose their locks in a restart, so the reply omits the run ID and the uptime.
  "quorum-acquire": byName("quorum-acquire", quorumAcquire),
  "quorum-extend": byName("quorum-extend", quorumExtend),
  "quorum-repair": byName("quorum-repair", quorumRepair),
  "quorum-release": byName("quorum-release", quorumRelease),
  "quorum-query": byName("quorum-query", quorumQuery),
  "flight-acquire": byName("flight-acquire", flightAcquire),
  "flight-query": byName("flight-query", flightQuery),
  "flight-store": byName("flight-store", flightStore),
  "result-release": storingResult("release", release),
  "result-queue-release": storingResult("queue-release", queueRelease),
};

/** Looks up the port of a script by its Lua source. */
export const portOf = (script: string): ScriptPort | undefined => PORTS[NAMES.get(script) as ScriptName];
