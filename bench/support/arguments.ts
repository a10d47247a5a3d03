import { parseArgs } from "node:util";
import type { Suite } from "./suite.ts";

export interface CliOptions {
  suites: string[];
  /** The fraction of a full run's rounds. */
  scale: number;
  only: string;
  quick: boolean;
  help: boolean;
}

export function usage(suites: readonly Pick<Suite, "name" | "summary">[]): string {
  const list = suites.map(({ name, summary }) => `  ${name.padEnd(14)} ${summary}`).join("\n");
  return `Compares holdfast with other lock libraries in interleaved rounds. Starts its own servers.

usage: npm run bench -- [suite ...] [options]

Suites (all by default):
${list}

Options:
  --only <text>   run only the sections whose title contains this text
  --scale <n>     multiply the number of rounds, such as by 0.1 for a rough result
  --quick         only check that the benchmarks run (the results are meaningless)
  --help          show this help`;
}

/** @throws if the arguments are invalid. */
export function readArguments(args: string[], suites: readonly string[]): CliOptions {
  const flag = { type: "boolean", default: false } as const;
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { only: { type: "string" }, scale: { type: "string" }, quick: flag, help: flag },
  });
  const scale = Number(values.scale ?? 1);
  if (!(scale > 0)) throw new Error("--scale takes a number above 0");
  const unknown = positionals.find((suite) => !suites.includes(suite));
  if (unknown !== undefined) throw new Error(`there is no suite "${unknown}"`);
  const { only = "", quick, help } = values;
  return { suites: positionals, scale, only, quick, help };
}
