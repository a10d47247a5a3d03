/**
 * Locks over any client that can send a command.
 *
 * @module holdfast/command
 */
import type { Transport, Wakeups } from "../src/api/transport.ts";
import { scripted } from "./support/scripted.ts";

/** Sends a command, and resolves to Redis' reply. The command is a list of texts: its name, then its arguments. */
export type Send = (args: string[]) => Promise<unknown>;

/** Options of {@link command}. */
export interface CommandOptions {
  /**
   * On a cluster: returns one function for each master, which sends to that master. Only `list()` uses them. Without them
   * `list()` sees the locks of one server, whichever the client chooses.
   * @default none
   */
  nodes?: (() => Send[]) | undefined;
  /**
   * Subscribes to a channel, on a connection of its own, and resolves to a function that ends the subscription. With it
   * messages wake waiting callers.
   * @default none: waiting callers poll
   */
  listen?: Wakeups["listen"] | undefined;
}

/**
 * Locks over any client that can send a command: Bun's, Deno's, Valkey GLIDE, or your own.
 *
 * @param send Sends a command, a list of texts, and resolves to Redis' reply (arrays, texts, integers, `null`). If Redis
 *   replies with an error, `send` must reject with Redis' own message. On a cluster it must send to the server that has the
 *   keys.
 * @param options For a cluster, and for messages.
 * @throws {TypeError} if `send` is not a function.
 * @example
 * ```ts
 * import { createLocks } from "holdfast";
 * import { command } from "holdfast/command";
 *
 * createLocks(command(([name = "", ...args]) => bunRedis.send(name, args))); // Bun
 * createLocks(command((args) => glide.customCommand(args))); // Valkey GLIDE
 * createLocks(command(([name = "", ...args]) => denoRedis.sendCommand(name, args))); // Deno
 * ```
 */
export function command(send: Send, options: CommandOptions = {}): Transport {
  if (typeof send !== "function")
    throw new TypeError("command() expects a function that sends a command: (args) => reply.");
  const transport = scripted(async (args) => {
    try {
      const reply = await send(args);
      if (reply === undefined) throw new Error("unexpected response: undefined");
      return reply;
    } catch (error) {
      const { message } = Object(error);
      throw WRONG_CALL.test(message) ? Object.assign(new Error(message), { hint: CHECK_SEND }) : inRedisWords(error);
    }
  });
  const { nodes, listen } = options;
  if (nodes) transport.nodes = () => nodes().map((node) => command(node));
  if (listen) transport.wakeups = { listen };
  return transport;
}

/** What engines, clients and Redis say if `send` calls its client wrongly, or returns nothing. */
const WRONG_CALL =
  /is not (a function|iterable|an object)|Cannot read propert|must be (an array|of type)|Expected this to be|unknown command .\w+,|wrong number of arguments|: undefined$/;
const CHECK_SEND =
  "Check the function passed to command(): it must take one array and return the reply, as in ([name, ...args]) => client.send(name, args)";

/** The codes that begin Redis' errors, by the names that Valkey GLIDE has for them. */
const CODES: Record<string, string> = {
  NoScriptError: "NOSCRIPT",
  PermissionDenied: "NOPERM",
  ReadOnly: "READONLY",
  BusyLoadingError: "LOADING",
  ClusterDown: "CLUSTERDOWN",
  MasterDown: "MASTERDOWN",
  TryAgain: "TRYAGAIN",
  AuthenticationFailed: "NOAUTH",
  ResponseError: "ERR",
};

function inRedisWords(error: unknown): unknown {
  const { message } = Object(error);
  // Deno's client leaves the protocol's `-` in front of an error.
  const [, words] = /^-([A-Z]+ [\s\S]*)$/.exec(message) ?? [];
  if (words) return new Error(words);
  const [, name = "", said] = /^(?:An error was signalled by the server: - )?(\w+): ([\s\S]*)$/.exec(message) ?? [];
  const code = CODES[name] ?? (/^[A-Z]+$/.test(name) && name);
  return code ? new Error(`${code} ${said}`) : error;
}
