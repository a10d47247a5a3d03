import type { ScriptCommand } from "../support/command.ts";
import { deriveOnce } from "./derived-source.ts";
import { KEY_LOCKING_SHEBANG } from "./scripts.ts";

/** What a server needs to run a script. */
export type ScriptCall = Pick<ScriptCommand, "source" | "keys" | "args">;

export type Evaluate<Call extends ScriptCall = ScriptCall> = (call: Call) => Promise<unknown>;

/**
 * Matches the error with which Redis rejects the key-locking flag. Redis 7.0 and later support shebangs but not
 * this flag, and earlier versions parse the line as Lua.
 */
const UNKNOWN_FLAG = /shebang|unexpected symbol near '#'/i;

const addFlag = /* @__PURE__ */ deriveOnce((source) => {
  const separator = source.startsWith("\n") ? "" : "\n";
  return KEY_LOCKING_SHEBANG + separator + source;
});

/** Adds the key-locking flag to scripts until a server rejects it, because only Upstash supports it. */
export function withKeyLocking<Call extends ScriptCall>(evaluate: Evaluate<Call>): Evaluate<Call> {
  let supportsFlag = true;
  return async (call) => {
    const { source, keys } = call;
    const takesFlag = supportsFlag && keys.length > 0 && !source.startsWith("#!");
    if (!takesFlag) return evaluate(call);

    try {
      return await evaluate({ ...call, source: addFlag(source) });
    } catch (error) {
      if (!UNKNOWN_FLAG.test((error as Error).message)) throw error;
    }

    // An invalid script can cause the same error, so the flag is only at fault if the script runs without it.
    const reply = await evaluate(call);
    supportsFlag = false;
    return reply;
  };
}
