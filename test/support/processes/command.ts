// Runs a command to its end. Benchmarks and setup scripts use this too, so it must not import Vitest.
import { type ChildProcess, type ExecFileOptions, execFile } from "node:child_process";

export interface CommandOptions extends Pick<ExecFileOptions, "cwd" | "env" | "timeout" | "uid" | "gid"> {
  /** The encoding of the output. Defaults to UTF-8. */
  encoding?: BufferEncoding;
}

export interface CommandResult {
  /** The exit code, or null if a signal ended the command. */
  code: number | null;
  stdout: string;
  stderr: string;
}

/** The result of a command, with the process for callers that write to its stdin. */
export type PendingCommand = Promise<CommandResult> & { child: ChildProcess };

/** Runs a command that may fail. Rejects only if the command cannot be started. */
export function tryCommand(file: string, args: readonly string[], options: CommandOptions = {}): PendingCommand {
  let child!: ChildProcess;
  const result = new Promise<CommandResult>((resolve, reject) => {
    child = execFile(file, args, { encoding: "utf8", maxBuffer: Infinity, ...options }, (error, stdout, stderr) => {
      // A system error, such as ENOENT, has a string as its code.
      if (typeof error?.code === "string") reject(error);
      else resolve({ code: child.exitCode, stdout, stderr });
    });
  });
  return Object.assign(result, { child });
}

/** Runs a command. Rejects unless it exits with code 0, with all its output in the error message. */
export function runCommand(file: string, args: readonly string[], options?: CommandOptions): PendingCommand {
  const pending = tryCommand(file, args, options);
  const { child } = pending;
  const succeeded = pending.then((result) => {
    if (result.code === 0) return result;
    const command = [file, ...args].join(" ");
    throw new Error(`${command} ended with ${result.code ?? child.signalCode}:\n${result.stdout}${result.stderr}`);
  });
  return Object.assign(succeeded, { child });
}
