// This folder has what the adapters for Redis over TCP share: EVALSHA, extra connections and replicas.
import type { Transport } from "../../src/api/transport.ts";
import { createCommandTransport, encodeScript, type SendCommand, type Senders } from "../support/command.ts";
import { overtakenByReleaseError, preventResendIfOvertaken } from "../support/open-requests.ts";
import { findHash, hashInBackground, isNoScriptError } from "../support/script-hashes.ts";
import { clusterNotReadyError, translateClientError } from "./errors.ts";

/**
 * The scripts whose source each client has sent. An application may create a transport for every request.
 *
 * Starting with EVALSHA instead would never load a script on a distant server of a quorum, whose NOSCRIPT arrives after
 * the lock has been released, too late to send the source.
 */
const SENT_SCRIPTS = /* @__PURE__ */ new WeakMap<object, Set<string>>();

export function createRedisTransport(client: object, send: SendCommand): Transport {
  return createTcpTransport(createRedisSenders(client, send));
}

export function createTcpTransport(senders: Senders): Transport {
  return {
    ...createCommandTransport(senders),
    // Unlike MGET, this needs no further ACL permission, and every proxy routes it by its key.
    getMany: (keys, timeout) =>
      Promise.all(keys.map((key) => senders.sendCommand({ kind: "read", key, timeout, words: ["GET", key] }))),
  };
}

/** They send a script's source with EVAL at first, and then use EVALSHA for as long as the server has it. */
export function createRedisSenders(client: object, send: SendCommand): Senders {
  const sentScripts = SENT_SCRIPTS.get(client) ?? new Set();
  SENT_SCRIPTS.set(client, sentScripts);

  function onSourceSent(script: string): void {
    // A process that only acquires one lock never needs the hash.
    if (sentScripts.has(script)) hashInBackground(script);
    sentScripts.add(script);
  }

  return {
    async sendCommand(command) {
      try {
        return await send(command);
      } catch (error) {
        throw preventResendIfOvertaken(translateClientError(error), command.requests);
      }
    },

    async sendScript(command) {
      const { source, requests } = command;
      try {
        const hash = sentScripts.has(source) && findHash(source);
        try {
          if (hash) return await send(encodeScript(command, hash));
        } catch (error) {
          if (!isNoScriptError(error)) throw error;
          sentScripts.delete(source);
        }

        if (requests?.isOvertaken) throw overtakenByReleaseError();
        onSourceSent(source);
        return await send(encodeScript(command));
      } catch (error) {
        throw preventResendIfOvertaken(translateClientError(error), requests);
      }
    },
  };
}

/** An entry of the response to CLUSTER SLOTS. A node that was removed from its cluster, but still runs, has none. */
export type SlotRange = [first: number, last: number, primary: SlotNode, ...replicas: SlotNode[]];
export type SlotNode = [host: string, port: number, id: string];

/**
 * Returns the transports for a cluster's primaries. An unconnected client knows none, so it gets one that always fails.
 */
export function primariesOrPlaceholder(primaries: Transport[]): Transport[] {
  return primaries.length ? primaries : [createRedisTransport({}, () => Promise.reject(clusterNotReadyError()))];
}
