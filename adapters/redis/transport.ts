import type { Transport } from "../../src/api/transport.ts";
import { Copies, type OnCopy } from "../support/copies.ts";
import {
  isReleaseScript,
  OpenRequests,
  overtakenByReleaseError,
  preventResendIfOvertaken,
  type TokenRequests,
} from "../support/open-requests.ts";
import { findHash, hashInBackground, isNoScriptError } from "../support/script-hashes.ts";
import { clusterNotReadyError, translateClientError } from "./errors.ts";

/**
 * Sends one command. `key` is the command's first key, for clients that route by key. A function that delays the command
 * must not send it once `requests` have been overtaken. One that cannot count its copies ignores `onCopy`.
 */
export type SendCommand = (
  args: string[],
  key: string | undefined,
  timeout?: number,
  requests?: TokenRequests,
  onCopy?: OnCopy,
) => Promise<unknown>;

/**
 * The scripts whose source each client has sent. An application may create a transport for every request.
 *
 * Starting with EVALSHA instead would never load a script on a distant server of a quorum, whose NOSCRIPT arrives after
 * the lock has been released, too late to send the source.
 */
const SENT_SCRIPTS = /* @__PURE__ */ new WeakMap<object, Set<string>>();

/**
 * Builds a transport from a function that sends commands through `client`. It sends a script's source with EVAL at
 * first, and then uses EVALSHA for as long as the server has it. Pass `openRequests` if a token's release can take
 * another path than its other requests.
 */
export function createRedisTransport(
  client: object,
  send: SendCommand,
  openRequests: OpenRequests = new OpenRequests(),
): Transport {
  const sentScripts = SENT_SCRIPTS.get(client) ?? new Set();
  SENT_SCRIPTS.set(client, sentScripts);

  function onSourceSent(script: string): void {
    // A process that only acquires one lock never needs the hash.
    if (sentScripts.has(script)) hashInBackground(script);
    sentScripts.add(script);
  }

  return {
    async set(key, token, { px }, timeout) {
      const requests = openRequests.begin(token);
      try {
        return await send(["SET", key, token, "NX", "PX", String(px)], key, timeout, requests);
      } catch (error) {
        throw preventResendIfOvertaken(translateClientError(error), requests);
      } finally {
        openRequests.end(requests);
      }
    },

    async eval(script, keys, args, timeout, onCopy) {
      const token = args[0] ?? "";
      let requests: TokenRequests | undefined;
      if (isReleaseScript(script)) openRequests.onRelease(token);
      else requests = openRequests.begin(token);

      const rest = [String(keys.length), ...keys, ...args];
      const copies = onCopy && new Copies(onCopy);
      try {
        const sha = sentScripts.has(script) && findHash(script);
        try {
          if (sha) return await send(["EVALSHA", sha, ...rest], keys[0], timeout, requests, copies?.onCopy);
        } catch (error) {
          if (!isNoScriptError(error)) throw error;
          sentScripts.delete(script);
          copies?.onRefusal();
        }

        if (requests?.isOvertaken) throw overtakenByReleaseError();
        onSourceSent(script);
        return await send(["EVAL", script, ...rest], keys[0], timeout, requests, copies?.onCopy);
      } catch (error) {
        throw preventResendIfOvertaken(translateClientError(error), requests);
      } finally {
        if (requests) openRequests.end(requests);
      }
    },
  };
}

/**
 * Returns the transports for a cluster's primaries. An unconnected client knows none, so it gets one that always fails.
 */
export function primariesOrPlaceholder(primaries: Transport[]): Transport[] {
  return primaries.length ? primaries : [createRedisTransport({}, () => Promise.reject(clusterNotReadyError()))];
}
