// This folder has what several backends share. This file is what the Redis and Upstash adapters pass to their senders.

import type { Transport } from "../../src/api/transport.ts";
import { isReleaseScript, OpenRequests, type TokenRequests } from "./open-requests.ts";

/**
 * - `request`: it may acquire or renew a lock, so it must not be sent once its token has been released.
 * - `release`: it cannot admit a second holder, and is useful however late it arrives.
 * - `read`: it belongs to no token, and changes nothing.
 */
export type CommandKind = "request" | "release" | "read";

interface CommandBase {
  readonly kind: CommandKind;
  /** The first key, for clients that route by key. */
  readonly key?: string | undefined;
  /** How long the caller waits, in milliseconds. */
  readonly timeout?: number | undefined;
  /** The open requests of a `request`'s token. A sender that delays it must check whether they have been overtaken. */
  readonly requests?: TokenRequests | undefined;
}

export interface Command extends CommandBase {
  /** The command's name, followed by its arguments. */
  readonly words: string[];
}

/** Becomes a `Command` once its sender has chosen between the source and its hash. */
export interface ScriptCommand extends CommandBase {
  /** The script as holdfast has passed it. */
  readonly script: string;
  /** The script with whatever the adapter adds to it. */
  readonly source: string;
  readonly keys: string[];
  readonly args: string[];
}

export type SendCommand = (command: Command) => Promise<unknown>;
export type SendScript = (command: ScriptCommand) => Promise<unknown>;

export interface Senders {
  sendCommand: SendCommand;
  sendScript: SendScript;
}

/** Pass `openRequests` if a token's release can take another path than its other requests. */
export function createCommandTransport(
  { sendCommand, sendScript }: Senders,
  openRequests: OpenRequests = new OpenRequests(),
): Transport {
  return {
    async set(key, token, { px }, timeout) {
      const words = ["SET", key, token, "NX", "PX", `${px}`];
      const requests = openRequests.begin(token);
      try {
        return await sendCommand({ kind: "request", key, timeout, requests, words });
      } finally {
        openRequests.end(requests);
      }
    },

    async eval(script, keys, args, timeout) {
      const token = args[0] ?? "";
      const kind = isReleaseScript(script) ? "release" : "request";
      let requests: TokenRequests | undefined;
      if (kind === "release") openRequests.onRelease(token);
      else requests = openRequests.begin(token);

      try {
        return await sendScript({ kind, key: keys[0], timeout, requests, script, source: script, keys, args });
      } finally {
        if (requests) openRequests.end(requests);
      }
    },
  };
}

/** Returns the EVALSHA that runs a script if there is a `hash`, and otherwise the EVAL. */
export function encodeScript(command: ScriptCommand, hash?: string): Command {
  const { kind, key, timeout, requests, source, keys, args } = command;
  const words = [hash ? "EVALSHA" : "EVAL", hash ?? source, `${keys.length}`, ...keys, ...args];
  return { kind, key, timeout, requests, words };
}
