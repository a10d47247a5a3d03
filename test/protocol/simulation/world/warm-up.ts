import { setImmediate } from "node:timers/promises";
import { command } from "../../../../adapters/command.ts";
import { SCRIPT_SOURCES } from "../../../support/lua/js-scripts.ts";

let warm: Promise<unknown> | undefined;

/** The adapter hashes a script in the background, and sends its source until then. */
async function untilHashed(script: string): Promise<void> {
  const transport = command(async ([name]) => name);
  while ((await transport.eval(script, [], [])) !== "EVALSHA") await setImmediate();
}

/** Computes the script hashes before the run starts, because they come from another thread at unpredictable times. */
export function warmUp(): Promise<unknown> {
  warm ??= Promise.all(SCRIPT_SOURCES.map(untilHashed));
  return warm;
}
