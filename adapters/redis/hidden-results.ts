// Tracers export the arguments of every script that ioredis or node-redis sends, and a single-flight result may be a
// secret, such as an access token.

import type { Transport } from "../../src/api/transport.ts";
import { FLIGHT_STORE } from "../../src/protocol/flight-scripts.ts";
import { STORE_RESULT } from "../../src/protocol/lock-scripts.ts";
import { isHistoryValue } from "../../src/protocol/stored-result.ts";
import { getNodeGlobal } from "./node-globals.ts";

const PLACEHOLDER = { value: () => "?" };

/**
 * Hides results from whatever reads a command as text. Lock tokens stay strings, because a wrapper of the client that
 * converts its arguments to text would give all holders the same token.
 */
export function withHiddenResults(transport: Transport): Transport {
  return {
    ...transport,
    eval: (script, keys, args, timeout) =>
      transport.eval(script, keys, storesSecret(script, args) ? hideResult(args) : args, timeout),
  };
}

function storesSecret(script: string, args: string[]): boolean {
  const storesResult = script === FLIGHT_STORE || script.startsWith(STORE_RESULT);
  return storesResult && !isHistoryValue(args.at(-1) ?? "");
}

/** A result is the last argument of its script. The clients send a Buffer's bytes without converting it to text. */
function hideResult(args: string[]): string[] {
  const bytes = getNodeGlobal("Buffer", "node:buffer").from(args.at(-1) ?? "");
  Object.defineProperties(bytes, { toString: PLACEHOLDER, toJSON: PLACEHOLDER });

  // Nothing between here and the client reads this argument.
  return [...args.slice(0, -1), bytes as unknown as string];
}
