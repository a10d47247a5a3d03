import { randomInt } from "node:crypto";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { FAULTS, faultsFor } from "./faults.ts";
import { SETUPS, setupNamed } from "./setups/all.ts";

/** One history to record. */
export interface Run {
  setup: string;
  seed: number;
  /** For how long to begin new faults. */
  seconds: number;
  /** The faults to choose from, if not all. */
  faults: string[] | undefined;
  folder: string;
}

const MAX_SEED = 1_000_000;
const MAX_SECONDS = 3600;

export const USAGE: string = `Usage: npm run test:partitions -- [SETUP] [--seed N] [--seconds N]

  SETUP         ${Object.keys(SETUPS).join(", ")} (default: all)
  --seed N      fixes the settings and the order of the faults (default: random)
  --seconds N   how long to inject faults on each setup (default: 180)
  --faults A,B  only these, where they apply: ${Object.keys(FAULTS).join(", ")}
  --recheck     check the saved history of this setup and seed again`;

function wholeNumber(flag: string, text: string, max: number): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`${flag} must be a whole number from 1 to ${max}, but is "${text}".`);
}

function checkAllKnown(noun: string, given: readonly string[], known: readonly string[]): void {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`Unknown ${noun} "${unknown}".`);
}

const applies = (fault: string, setup: string): boolean => faultsFor(setupNamed(setup)).includes(fault);

/** A fault that does not apply would be recorded although nothing happens. */
function checkAllApply(faults: readonly string[], setup: string): void {
  const unfit = faults.find((fault) => !applies(fault, setup));
  if (unfit === undefined) return;

  const fitting = Object.keys(SETUPS).filter((other) => applies(unfit, other));
  throw new Error(`The fault "${unfit}" does not apply to ${setup}. Remove it, or choose from: ${fitting.join(", ")}.`);
}

/** Throws if the arguments are invalid. */
export function readOptions(args: string[]): { runs: Run[]; recheck: boolean; help: boolean } {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      seed: { type: "string", default: String(randomInt(1, MAX_SEED)) },
      seconds: { type: "string", default: "180" },
      faults: { type: "string" },
      recheck: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  const seed = wholeNumber("--seed", values.seed, MAX_SEED);
  const seconds = wholeNumber("--seconds", values.seconds, MAX_SECONDS);
  const faults = values.faults?.split(",");
  checkAllKnown("setup", positionals, Object.keys(SETUPS));
  checkAllKnown("fault", faults ?? [], Object.keys(FAULTS));
  for (const setup of positionals) checkAllApply(faults ?? [], setup);

  const setups = positionals.length > 0 ? positionals : Object.keys(SETUPS);
  const folderOf = (setup: string) => join(import.meta.dirname, "histories", `${setup}-${seed}`);
  const runs = setups.flatMap((setup) => {
    const applicable = faults?.filter((fault) => applies(fault, setup));
    if (applicable?.length === 0) return [];

    return { setup, seed, seconds, faults: applicable, folder: folderOf(setup) };
  });
  return { runs, recheck: values.recheck, help: values.help };
}

export function commandFor({ setup, seed, seconds, faults }: Run): string {
  const command = `npm run test:partitions -- ${setup} --seed ${seed} --seconds ${seconds}`;
  return faults ? `${command} --faults ${faults.join(",")}` : command;
}
