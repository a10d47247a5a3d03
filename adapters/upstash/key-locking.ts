import type { Transport } from "../../src/api/transport.ts";
import { Copies } from "../support/copies.ts";
import { KEY_LOCKING_SHEBANG } from "./scripts.ts";

/**
 * Matches the error with which Redis rejects the key-locking flag. Redis 7.0 and later support shebangs but not
 * this flag, and earlier versions parse the line as Lua.
 */
const UNKNOWN_FLAG = /shebang|unexpected symbol near '#'/i;

/** Adds the key-locking flag to scripts until a server rejects it, because only Upstash supports it. */
export function withKeyLocking(evaluate: Transport["eval"]): Transport["eval"] {
  let supportsFlag = true;
  return async (script, keys, args, timeout, onCopy) => {
    const takesFlag = supportsFlag && keys.length > 0 && !script.startsWith("#!");
    if (!takesFlag) return evaluate(script, keys, args, timeout, onCopy);

    const copies = onCopy && new Copies(onCopy);
    try {
      const separator = script.startsWith("\n") ? "" : "\n";
      return await evaluate(KEY_LOCKING_SHEBANG + separator + script, keys, args, timeout, copies?.onCopy);
    } catch (error) {
      if (!UNKNOWN_FLAG.test((error as Error).message)) throw error;
      copies?.onRefusal();
    }

    // An invalid script can cause the same error, so the flag is only at fault if the script runs without it.
    const reply = await evaluate(script, keys, args, timeout, copies?.onCopy);
    supportsFlag = false;
    return reply;
  };
}
