// The `--` in `holdfast run NAME -- COMMAND`. Without it, COMMAND's options would be parsed as holdfast's.
import type { Command } from "commander";
import { usageError } from "./exits.ts";

const USAGE = "Usage: holdfast run NAME -- COMMAND [ARGUMENT…]";

/** Yarn 1 and npm exec remove the first `--` and the flags before it, so a second one elsewhere still loses flags. */
const MISSING_SEPARATOR = `expected -- before COMMAND. ${USAGE}. Yarn 1 and npm exec need another -- directly after holdfast.`;

/** commander also finds `-V` at the start of combined flags, such as `-Vx`. */
const HELP_OR_VERSION = /^(-h|--help|-V.*|--version)$/;

/** Returns the arguments after `--`. */
export function commandAfterDashes(args: readonly string[], name: string, command: readonly string[]): string[] {
  const dashes = args.indexOf("--");
  const rest = dashes < 0 ? [] : args.slice(dashes + 1);
  // A lock name that starts with a dash needs its own `--`. It then appears in `rest`, but is not part of COMMAND.
  const own = rest.length > command.length && rest[0] === name && rest[1] === "--" ? rest.slice(2) : rest;
  if (own.length === 0 || own.length > command.length || (own === rest && own.length !== command.length)) {
    throw usageError(MISSING_SEPARATOR);
  }
  if (own[0] === "") throw usageError("COMMAND must not be empty.");
  return own;
}

/**
 * Call this once commander has printed the help or the version. It throws if that flag was COMMAND's, as in
 * `run backup pg_dump -h HOST`, because a command that never ran must not look successful.
 */
export function rejectHelpInCommand(args: readonly string[], program: Command): void {
  const words = wordsBeforeHelp(args, program);
  const subcommands = ["help", ...program.commands.flatMap((command) => [command.name(), ...command.aliases()])];
  // The value of an unknown or removed option can come before the subcommand.
  const start = words.findIndex((word) => subcommands.includes(word));
  if (start < 0) return;

  const [subcommand, _name, executable] = words.slice(start).filter((word) => word !== "--");
  if (subcommand !== "run") return;
  if (executable === undefined) return;

  // commander only looks for help behind `--` after an option that it does not know.
  if (words.includes("--")) throw usageError(`an option before -- is unknown or misplaced. ${USAGE}`);
  throw usageError(MISSING_SEPARATOR);
}

/** Returns the arguments before the first flag for help or the version, without the options and their values. */
function wordsBeforeHelp(args: readonly string[], program: Command): string[] {
  const options = [program, ...program.commands].flatMap((command) => command.options);
  const flagsWithValue = new Set(options.filter(({ required }) => required).map(({ long }) => long));

  const words: string[] = [];
  for (let index = 0; index < args.length; index++) {
    const arg = args[index] as string;
    if (HELP_OR_VERSION.test(arg)) break;

    if (flagsWithValue.has(arg)) index++;
    else if (!/^--?[a-z]/i.test(arg)) words.push(arg);
  }
  return words;
}
