import { command } from "../../../adapters/command.ts";
import { TEXTS } from "./scripts.ts";

let warm: Promise<unknown> | undefined;

/** Computes the script hashes before the run starts, because they come from another thread at unpredictable times. */
export function warmUp(): Promise<unknown> {
  const wire = command(async () => null);
  warm ??= Promise.all(TEXTS.map((script) => wire.eval(script, [], [])));
  return warm;
}
