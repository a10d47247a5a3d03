import type { Transport } from "../../src/api/transport.ts";
import { DELETE_IF } from "../../src/protocol/delete-if.ts";
import { readRefusal, unconnected } from "./errors.ts";

/** Sends one command. `key` is the command's first key, for clients that route by key. */
export type SendCommand = (args: string[], key: string | undefined, timeout?: number) => Promise<unknown>;

/** Caches the hash of each script. It holds strings because awaiting a promise would delay every command. */
const digests = new Map<string, string>();

/** The SHA-1 of a script, for EVALSHA. Empty if WebCrypto is unavailable, as it is on an insecure page. */
async function digest(script: string): Promise<string> {
  const hash = await globalThis.crypto?.subtle?.digest("SHA-1", new TextEncoder().encode(script));
  const sha = hash ? Array.from(new Uint8Array(hash), (byte) => byte.toString(16).padStart(2, "0")).join("") : "";
  digests.set(script, sha);
  return sha;
}

/**
 * Builds a transport from a function that sends commands. Uses EVALSHA, and falls back to EVAL if the script is not
 * cached.
 */
export function scripted(send: SendCommand): Transport {
  return {
    set: (key, value, { px }, timeout) =>
      send(["SET", key, value, "NX", "PX", String(px)], key, timeout).catch((error) => {
        throw readRefusal(error);
      }),
    async eval(script, keys, args, timeout) {
      const rest = [String(keys.length), ...keys, ...args];
      const sha = digests.get(script) ?? (await digest(script));
      if (sha) {
        try {
          return await send(["EVALSHA", sha, ...rest], keys[0], timeout);
        } catch (error) {
          if (!/^NOSCRIPT/.test((error as Error | undefined)?.message ?? "")) throw readRefusal(error);
        }
      }
      return send(["EVAL", script, ...rest], keys[0], timeout);
    },
  };
}

/** Adds `deleteIf` as a compare-and-delete script, which costs the server half as much as the full release script. */
export function withDeleteIf(transport: Transport): Transport {
  return {
    ...transport,
    deleteIf: async (key, value, timeout) => Number(await transport.eval(DELETE_IF, [key], [value], timeout)),
  };
}

/**
 * Returns the transports for a cluster's primaries. An unconnected client knows none, so it gets one that always fails.
 */
export function primaries(known: Transport[]): Transport[] {
  return known.length ? known : [scripted(() => Promise.reject(unconnected()))];
}
