import { command } from "../../../adapters/command.ts";
import { TEXTS } from "./scripts.ts";

let warm: Promise<unknown> | undefined;

/** The digests of the scripts come from another thread, when it pleases: they are asked for before time begins. */
export function warmUp(): Promise<unknown> {
  const wire = command(async () => null);
  warm ??= Promise.all(TEXTS.map((script) => wire.eval(script, [], [])));
  return warm;
}
