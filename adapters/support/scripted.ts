import type { Transport } from "../../src/api/transport.ts";
import { DELETE_IF } from "../../src/protocol/delete-if.ts";
import { readRefusal, unconnected } from "./unusable.ts";

/** Sends one command; `key` is the first key it touches, for clients that route by it. */
export type SendCommand = (args: string[], key: string | undefined) => Promise<unknown>;

/** The hashes by script. Texts and not promises, as awaiting a promise would delay each command. */
const digests = new Map<string, string>();

/** The SHA-1 of a script, for EVALSHA. Empty where there is no WebCrypto, as on an insecure page. */
async function digest(script: string): Promise<string> {
  const hash = await globalThis.crypto?.subtle?.digest("SHA-1", new TextEncoder().encode(script));
  const sha = hash ? Array.from(new Uint8Array(hash), (byte) => byte.toString(16).padStart(2, "0")).join("") : "";
  digests.set(script, sha);
  return sha;
}

/** A transport over a function that sends commands. Sends a script by its hash, and whole if the server lacks it. */
export function scripted(send: SendCommand): Transport {
  return {
    set: (key, value, { px }) =>
      send(["SET", key, value, "NX", "PX", String(px)], key).catch((error) => {
        throw readRefusal(error);
      }),
    async eval(script, keys, args) {
      const rest = [String(keys.length), ...keys, ...args];
      const sha = digests.get(script) ?? (await digest(script));
      if (sha) {
        try {
          return await send(["EVALSHA", sha, ...rest], keys[0]);
        } catch (error) {
          if (!/^NOSCRIPT/.test((error as Error | undefined)?.message ?? "")) throw readRefusal(error);
        }
      }
      return send(["EVAL", script, ...rest], keys[0]);
    },
  };
}

/** Adds a release by a script that only compares and deletes, which costs the server half as much as the whole one. */
export function withDeleteIf(transport: Transport): Transport {
  return { ...transport, deleteIf: async (key, value) => Number(await transport.eval(DELETE_IF, [key], [value])) };
}

/** Returns the transports of a cluster's masters. A client that is not connected knows none, so each command then fails. */
export function primaries(known: Transport[]): Transport[] {
  return known.length ? known : [scripted(() => Promise.reject(unconnected()))];
}
