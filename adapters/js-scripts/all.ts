// This folder has a JavaScript port of each Lua script, for the backends that are not Redis.
import { NAME_BY_SOURCE } from "../../src/protocol/all.ts";
import { type Arguments, readArguments, type ScriptName, splitResult } from "../../src/protocol/signatures.ts";
import { flightAcquire, flightQuery, flightStore } from "./flight-scripts.ts";
import type { Keyspace } from "./keyspace.ts";
import { listAcquire } from "./list-scripts.ts";
import { acquire, extend, force, join, query, release, scan } from "./lock-scripts.ts";
import type { Port, PortKeys, ScriptPort } from "./port.ts";
import { queueAcquire, queueRelease } from "./queue-scripts.ts";
import { quorumAcquire, quorumExtend, quorumQuery, quorumRelease, quorumRepair } from "./quorum-scripts.ts";
import { sharedAcquire, sharedExtend, sharedQuery, sharedRelease } from "./shared-scripts.ts";

function withNamedArguments<Name extends ScriptName>(name: Name, port: Port<Name, unknown>): ScriptPort {
  return (data, keys, list) => port(data, keys, readArguments(name, list));
}

/** Wraps a release so that it first stores a single-flight result. Throws if the store rejects the result. */
function withResultStorage<Name extends "release" | "queue-release">(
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
  acquire: withNamedArguments("acquire", acquire),
  extend: withNamedArguments("extend", extend),
  release: withNamedArguments("release", release),
  force: withNamedArguments("force", force),
  query: withNamedArguments("query", query),
  scan: withNamedArguments("scan", scan),
  join: withNamedArguments("join", join),
  "list-acquire": withNamedArguments("list-acquire", listAcquire),
  "queue-acquire": withNamedArguments("queue-acquire", queueAcquire),
  "queue-release": withNamedArguments("queue-release", queueRelease),
  "shared-acquire": withNamedArguments("shared-acquire", sharedAcquire),
  "shared-extend": withNamedArguments("shared-extend", sharedExtend),
  "shared-release": withNamedArguments("shared-release", sharedRelease),
  "shared-query": withNamedArguments("shared-query", sharedQuery),
  // These backends never lose their locks in a restart, so the reply omits the run ID and the uptime.
  "quorum-acquire": withNamedArguments("quorum-acquire", quorumAcquire),
  "quorum-extend": withNamedArguments("quorum-extend", quorumExtend),
  "quorum-repair": withNamedArguments("quorum-repair", quorumRepair),
  "quorum-release": withNamedArguments("quorum-release", quorumRelease),
  "quorum-query": withNamedArguments("quorum-query", quorumQuery),
  "flight-acquire": withNamedArguments("flight-acquire", flightAcquire),
  "flight-query": withNamedArguments("flight-query", flightQuery),
  "flight-store": withNamedArguments("flight-store", flightStore),
  "result-release": withResultStorage("release", release),
  "result-queue-release": withResultStorage("queue-release", queueRelease),
};

/** Looks up the port of a script by its Lua source. */
export const portOf = (script: string): ScriptPort | undefined => PORTS[NAME_BY_SOURCE.get(script) as ScriptName];
