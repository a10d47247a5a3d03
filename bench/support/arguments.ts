import { parseArgs } from "node:util";
import type { Suite } from "./suite.ts";

export interface Choice {
  suites: string[];
  /** The fraction of a full run's turns. */
  scale: number;
  only: string;
  quick: boolean;
  help: boolean;
}

export function usage(suites: readonly Pick<Suite, "name" | "summary">[]): string {
  const list = suites.map(({ name, summary }) => `  ${name.padEnd(14)} ${summary}`).join("\n");
  return `Measures this package beside its peers, in turns, on servers of its own.

usage: npm run bench -- [suite ...] [options]      without a suite: all of them

${list}

  --only <text>   only the parts of a suite whose title contains this
  --scale <n>     a share of the turns of a full run, above 0: 0.1 is a quick look
  --quick         as little of everything as shows that it works; the figures mean nothing
  --help          this text`;
}

/** @throws if the arguments are invalid. */
export function readArguments(args: string[], suites: readonly string[]): Choice {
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
