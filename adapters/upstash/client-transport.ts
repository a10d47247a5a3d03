// The transport for `upstash(client)`, which sends its commands through `@upstash/redis`.

import type { Transport } from "../../src/api/transport.ts";
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { nonce } from "../support/cache-busting.ts";
import { withResend } from "../support/resend.ts";
import { isConnectionError } from "./connection-errors.ts";
import { deriveOnce } from "./derived-source.ts";
import { type Evaluate, withKeyLocking } from "./key-locking.ts";
import { ECHO_NONCE, SET_IF_ABSENT } from "./scripts.ts";

const addEcho = /* @__PURE__ */ deriveOnce((script) => ECHO_NONCE.before + script + ECHO_NONCE.after);

/** The members of an `@upstash/redis` client that the adapter uses. */
export interface UpstashClient {
  /** Identifies a client. The adapter does not call it, because only a script can show whose response it returns. */
  set(key: string, value: string, options: { nx: true; px: number }): Promise<unknown>;
  /** Sends `EVAL script keys.length ...keys ...args`. */
  eval(script: string, keys: string[], args: string[]): Promise<unknown>;
  /** Sends `MGET ...keys`. Without it, the names of a multi-key lock are acquired one by one. */
  mget?(...keys: string[]): Promise<unknown>;
}

const OTHER_CLIENTS_METHODS = ["sendCommand", "customCommand", "send"];

/** Also true for a mock or another library's client, so that `checkClient` can say what is wrong with it. */
export function looksLikeClient(argument: object): argument is UpstashClient {
  const client = argument as Partial<UpstashClient> | undefined;
  if (typeof client?.set !== "function") return false;
  return typeof client.eval === "function" || !("url" in client);
}

export function createClientTransport(client: UpstashClient): Transport {
  checkClient(client);

  const send: Evaluate = ({ source, keys, args }) =>
    client.eval(source, keys, args).then(undefined, (error) => explainPipelineError(error, args));
  const evaluate = withNonce(withKeyLocking(send));

  const transport: Transport = {
    set: async (key, value, { px }) => ((await evaluate(SET_IF_ABSENT, [key], [value, `${px}`])) === 1 ? "OK" : null),
    eval: evaluate,
    // A cached or shifted response cannot have a new token, so this needs no nonce.
    ...(client.mget && { getMany: async (keys) => client.mget?.(...keys) }),
  };
  return withResend(transport, { shouldResend: isConnectionError });
}

function checkClient(client: UpstashClient): void {
  if (typeof client.eval !== "function") {
    throw new TypeError('upstash(): this client has no eval(). If it is a mock, use memory() from "holdfast/memory".');
  }

  // Other clients have `set` and `eval` with different signatures. node-redis would ignore `nx` and grant the lock to
  // every caller.
  if (OTHER_CLIENTS_METHODS.some((method) => method in client)) {
    throw new TypeError("upstash() expects { url, token } or an @upstash/redis client.");
  }
}

/**
 * Gives each script a unique argument, and requires it back. The client takes no headers per request, so nothing else
 * keeps a framework's cache from responding. Before version 1.41.1, it can also shift the responses of a batch.
 */
function withNonce(evaluate: Evaluate): Transport["eval"] {
  return async (script, keys, args) => {
    // The client parses strings as JSON, so a nonce that consists of digits would come back as a number.
    const expected = `nonce-${nonce()}`;
    const response = await evaluate({ source: addEcho(script), keys, args: [...args, expected] });

    const [echoed, isArray, ...items] = Array.isArray(response) ? response : [];
    // Lua ends an array at its first nil.
    const reply = isArray ? items : (items[0] ?? null);
    if (echoed === expected) return reply;

    // The response is not shown, because it may be the application's data.
    throw new AdapterError("the client returned a response that does not belong to this command", {
      hint: "Upgrade @upstash/redis to 1.41.1 or later, and check that its signal has not been aborted",
    });
  };
}

/** In characters. A command with shorter arguments is far below Upstash's limits on a request and its response. */
const SMALL_COMMAND = 50_000;

function explainPipelineError(error: unknown, args: string[]): never {
  const { message } = Object(error);

  // Upstash reports its rate limit with HTTP 200. The client then expects a pipeline's results, and discards the error.
  if (/\.map is not a function/.test(message)) {
    throw new AdapterError("the response had an error instead of results, as it does under a rate limit", {
      kind: "rate-limited",
      hint: "Send fewer requests. To see the error, use upstash({ url, token }) instead of the client",
    });
  }

  // The client drops the status of a response without Upstash's JSON.
  if (/^(Unable to parse response body|undefined, )/.test(message)) {
    throw new AdapterError(message, { hint: "Upstash or a gateway is unavailable, unless the URL is wrong" });
  }

  // Upstash also refuses to send a response that is too large, after it has executed the batch.
  const isTooLarge = /^(Command failed: )?ERR max (request|response) size/.test(message);
  if (isTooLarge && args.join("").length < SMALL_COMMAND) {
    throw new AdapterError("the client sent this command in a batch that exceeded the size limit", {
      hint: "Give the locks their own client, or use upstash({ url, token })",
    });
  }
  throw error;
}
