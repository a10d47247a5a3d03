// The `--` in `holdfast run NAME -- COMMAND`. Without it, COMMAND's options would be parsed as holdfast's.
import { usageError } from "./exits.ts";

/** Yarn 1 and npm exec remove the first `--` and the flags before it, so a second one elsewhere still loses flags. */
export const MISSING_SEPARATOR =
  "expected -- before COMMAND. Usage: holdfast run NAME -- COMMAND [ARGUMENT…]. Yarn 1 and npm exec need another -- directly after holdfast.";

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
