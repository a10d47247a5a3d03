// Gives the simulation and the model checker access to the names of the scripts and their JavaScript ports.
import { createHash } from "node:crypto";
import { PORTS } from "../../../adapters/js-scripts/all.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import type { ScriptName } from "../../../src/protocol/signatures.ts";

export { MemoryData, type ScriptName };

export type Port = (data: MemoryData, keys: [string, string, string], args: string[]) => unknown;

const names = new Map<string, ScriptName>();
for (const [name, script] of Object.entries(SCRIPTS) as [ScriptName, string][]) {
  names.set(script, name);
  names.set(createHash("sha1").update(script).digest("hex"), name);
}

export const SCRIPT_SOURCES: readonly string[] = Object.values(SCRIPTS);
export const portFor = (name: ScriptName): Port => PORTS[name];
/** Looks up a script by its source or its SHA-1 hash. */
export const nameOf = (script: string): ScriptName | undefined => names.get(script);
