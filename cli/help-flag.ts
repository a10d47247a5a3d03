// `-h` means the host to redis-cli, psql and mysql, so it can appear in a line that is meant to do work.
import type { Command } from "commander";
import { usageError } from "./exits.ts";
import { MISSING_SEPARATOR } from "./separator.ts";

/**
 * Call this once commander has printed the help or the version. It throws if the line has any argument besides its
 * subcommand, as in `lock deploy -h HOST`, because work that was never done must not look successful.
 */
export function rejectHelpBesideWork(args: readonly string[], program: Command): void {
  const words = listWords(args, program);
  const subcommands = program.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  if (words[0] === "help") words.shift();
  if (words.length === 0) return;
  if (words.length === 1 && subcommands.includes(words[0] as string)) return;

  const problem = "nothing was done, because -h and -V only print the help and the version";
  if (words.includes("run") && !words.includes("--")) {
    throw usageError(`${problem}. If that flag is COMMAND's, holdfast ${MISSING_SEPARATOR}`);
  }
  throw usageError(`${problem}. Pass a server to --redis or --database, and check for an unknown or misplaced option.`);
}

/** Returns the arguments without the options and their values. */
function listWords(args: readonly string[], program: Command): string[] {
  const options = [program, ...program.commands].flatMap((command) => command.options);
  const flagsWithValue = new Set(options.filter(({ required }) => required).map(({ long }) => long));

  const words: string[] = [];
  for (let index = 0; index < args.length; index++) {
    const arg = args[index] as string;
    if (flagsWithValue.has(arg)) index++;
    else if (!/^--?[a-z]/i.test(arg)) words.push(arg);
  }
  return words;
}
