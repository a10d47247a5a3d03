// Runs CLI invocations one after another in a single process, because starting Node takes longer than most of them.
// Their output is captured, and their input comes from a string.
import { Readable } from "node:stream";

/** One CLI invocation. */
export interface Line {
  args: readonly string[];
  env: Record<string, string>;
  input: string;
}

const [, , command = ""] = process.argv;
const environment = process.env;
const { exit } = process;
// Each invocation adds listeners and sets a timer that would exit the process.
for (const emitter of [process, process.stdout, process.stderr]) emitter.setMaxListeners(0);
process.exit = (() => {}) as typeof exit;

let count = 0;
async function perform({ args, env, input }: Line) {
  const said = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    process[name].write = (text: string | Uint8Array, ...rest: unknown[]) => {
      said[name] += text;
      const written = rest.at(-1);
      if (typeof written === "function") written();
      return true;
    };
  }
  process.argv = [process.execPath, command, ...args];
  process.env = { ...environment, ...env };
  Object.defineProperty(process, "stdin", { value: Readable.from(input ? [input] : []), configurable: true });
  await import(`${command}?${++count}`);
  return { code: Number(process.exitCode), signal: null, ...said };
}

process.on("message", async (line: Line) => process.send?.(await perform(line)));
process.on("disconnect", () => exit(0));
