// Turns errors into messages and exit codes.
import { isLockError, type LockError } from "holdfast";
import { redactForeignText, redactOwnText, type Server } from "./connect/servers.ts";
import { CliError, EXIT } from "./exits.ts";
import { withFlagNames } from "./flag-names.ts";
import { escapeControls, redactUrls } from "./output.ts";

/**
 * Returns an error's message. When a host has several addresses, Node's error has no message of its own, only one per
 * address.
 */
export function errorText(error: Error & { errors?: Error[] }): string {
  const { message, errors, cause, name } = error;
  const text = message || errors?.map((each) => each.message).join(", ") || name;
  return (cause instanceof Error && cause.message ? `${text}: ${cause.message}` : text).trim().replace(/\.$/, "");
}

/** `argumentNames` has the library options that the subcommand takes as arguments, and not as flags. */
export function describeError(
  error: unknown,
  servers: readonly Server[],
  argumentNames?: Record<string, string>,
): { code: number; message: string } {
  if (error instanceof CliError) return { code: error.code, message: redactOwnText(error.message, servers) };
  if (isLockError(error)) {
    const { code } = error;
    const message = withFlagNames(redactLockError(error, servers), argumentNames);
    if (code === "TIMEOUT" || code === "LOST") return { code: EXIT.refused, message };
    if (code === "OPTIONS") return { code: EXIT.usage, message };
    return { code: EXIT.unreachable, message };
  }

  const trace = `${error instanceof Error ? (error.stack ?? error.message) : error}`;
  return { code: EXIT.bug, message: redactForeignText(trace, servers) };
}

export function formatWarning(error: LockError, servers: readonly Server[]): string {
  return redactUrls(escapeControls(withFlagNames(redactLockError(error, servers))));
}

/** Returns the message without secrets. The library only quotes a server or a client by repeating the error's cause. */
function redactLockError({ message, cause }: LockError, servers: readonly Server[]): string {
  const quoted = cause instanceof Error ? cause.message : "";
  return redactOwnText(message.split(quoted).join(redactForeignText(quoted, servers)), servers);
}
