import type { Transport } from "../../src/api/transport.ts";
import { KEY_LOCKING_SHEBANG } from "./script-prefixes.ts";

/**
 * Matches the error with which Redis rejects the key-locking flag. Redis 7.0 and later support shebangs but not
 * this flag, and earlier versions parse the line as Lua.
 */
const UNKNOWN_FLAG = /shebang|unexpected symbol near '#'/i;

/** Adds the key-locking flag to scripts until a server rejects it, because only Upstash supports it. */
export function withKeyLocking(transport: Transport): Transport {
  let supportsFlag = true;
  return {
    ...transport,
    async eval(script, keys, args, timeout) {
      const takesFlag = supportsFlag && keys.length > 0 && !script.startsWith("#!");
      if (!takesFlag) return transport.eval(script, keys, args, timeout);

      try {
        const separator = script.startsWith("\n") ? "" : "\n";
        return await transport.eval(KEY_LOCKING_SHEBANG + separator + script, keys, args, timeout);
      } catch (error) {
        if (!UNKNOWN_FLAG.test((error as Error).message)) throw error;
      }

      // An invalid script can cause the same error, so the flag is only at fault if the script runs without it.
      const reply = await transport.eval(script, keys, args, timeout);
      supportsFlag = false;
      return reply;
    },
  };
}
