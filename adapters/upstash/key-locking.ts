import { Copies, type OnCopy } from "../support/copies.ts";
import type { TokenRequests } from "../support/open-requests.ts";
import { KEY_LOCKING_SHEBANG } from "./scripts.ts";

/** A transport's `eval`, which may also get the open requests of the script's token. */
export type Evaluate = (
  script: string,
  keys: string[],
  args: string[],
  timeout?: number,
  onCopy?: OnCopy,
  requests?: TokenRequests,
) => Promise<unknown>;

/**
 * Matches the error with which Redis rejects the key-locking flag. Redis 7.0 and later support shebangs but not
 * this flag, and earlier versions parse the line as Lua.
 */
const UNKNOWN_FLAG = /shebang|unexpected symbol near '#'/i;

/** Adds the key-locking flag to scripts until a server rejects it, because only Upstash supports it. */
export function withKeyLocking(evaluate: Evaluate): Evaluate {
  let supportsFlag = true;
  return async (script, keys, args, timeout, onCopy, requests) => {
    const takesFlag = supportsFlag && keys.length > 0 && !script.startsWith("#!");
    if (!takesFlag) return evaluate(script, keys, args, timeout, onCopy, requests);

    const copies = onCopy && new Copies(onCopy);
    try {
      const separator = script.startsWith("\n") ? "" : "\n";
      return await evaluate(KEY_LOCKING_SHEBANG + separator + script, keys, args, timeout, copies?.onCopy, requests);
    } catch (error) {
      if (!UNKNOWN_FLAG.test((error as Error).message)) throw error;
      copies?.onRefusal();
    }

    // An invalid script can cause the same error, so the flag is only at fault if the script runs without it.
    const reply = await evaluate(script, keys, args, timeout, copies?.onCopy, requests);
    supportsFlag = false;
    return reply;
  };
}
