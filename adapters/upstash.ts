/**
 * Locks over the Upstash REST API, for runtimes that have `fetch` but no sockets.
 *
 * @module holdfast/upstash
 */
import type { Transport } from "../src/api/transport.ts";
import type { Fetch, UpstashOptions } from "./support/rest.ts";
import { rest } from "./support/rest.ts";

export type { Fetch, UpstashOptions };

/** The members of an `@upstash/redis` client that the adapter uses. */
export interface UpstashClient {
  /** Sends `SET key value NX PX px`, `px` in milliseconds. */
  set(key: string, value: string, options: { nx: true; px: number }): Promise<unknown>;
  /** Sends `EVAL script keys.length ...keys ...args`. */
  eval(script: string, keys: string[], args: string[]): Promise<unknown>;
}

/** Lets scripts on different keys run side by side. Without it Upstash locks the whole database for each script. */
const KEY_LOCKING = "#!lua flags=allow-key-locking";

/** How Redis refuses that line: 7.0 and later know such lines but not the flag, and earlier versions read it as Lua. */
const UNKNOWN_FLAG = /shebang|unexpected symbol near '#'/i;

/** The variables of the address and the token, as Upstash's console names them, and as Vercel's integration does. */
const VARIABLES = [
  ["UPSTASH_REDIS_REST_URL", "KV_REST_API_URL"],
  ["UPSTASH_REDIS_REST_TOKEN", "KV_REST_API_TOKEN"],
] as const;

const RAW = ["sendCommand", "customCommand", "send"];

/** The type of {@link upstash}: a function that also has `fromEnv`. */
export interface Upstash {
  /** @param options The address and the token, or an `@upstash/redis` client. */
  (options: UpstashOptions | UpstashClient): Transport;
  /**
   * Takes the address and the token from `UPSTASH_REDIS_REST_URL` and `UPSTASH_REDIS_REST_TOKEN`, as Upstash's console names
   * them, or else from `KV_REST_API_URL` and `KV_REST_API_TOKEN`, as Vercel's integration does.
   *
   * @param env `process.env`, or a Worker's `env`. The library never reads an environment by itself.
   * @throws {TypeError} if the address or the token is missing or malformed.
   * @example
   * ```ts
   * import { createLocks } from "holdfast";
   * import { upstash } from "holdfast/upstash";
   *
   * const locks = createLocks(upstash.fromEnv(process.env)); // in a Worker: its env
   * ```
   */
  fromEnv(env: object): Transport;
}

/**
 * Locks over the Upstash REST API, with one `fetch` for each command and no other package. Or over an `@upstash/redis`
 * client that you already have.
 *
 * @throws {TypeError} if the address or the token is malformed, or if it is another kind of client.
 * @example
 * ```ts
 * import { createLocks } from "holdfast";
 * import { upstash } from "holdfast/upstash";
 *
 * const locks = createLocks(upstash({ url: env.UPSTASH_REDIS_REST_URL, token: env.UPSTASH_REDIS_REST_TOKEN }));
 * ```
 */
export const upstash: Upstash = /* @__PURE__ */ Object.assign(
  (options: UpstashOptions | UpstashClient): Transport => {
    const client = options as Partial<UpstashClient>;
    if (typeof client?.eval === "function" && typeof client.set === "function") {
      // A raw client has these methods with other arguments: node-redis ignores `nx`, and would grant to every caller.
      if (RAW.some((method) => method in client))
        throw new TypeError("upstash() expects { url, token } or an @upstash/redis client.");
      return keyLocking(client as UpstashClient);
    }
    return overRest(options as UpstashOptions);
  },
  {
    fromEnv: (env: object): Transport => {
      if (!env)
        throw new TypeError(
          "upstash.fromEnv(): pass a Worker's env or the environment variables of the Node.js process.",
        );
      const variables = env as Record<string, string | undefined>;
      const [url, token] = VARIABLES.map(([name, other]) => {
        const value = variables[name] || variables[other];
        if (!value) throw new TypeError(`upstash.fromEnv(): neither ${name} nor ${other} is set.`);
        return value;
      }) as [string, string];
      return upstash({ url, token });
    },
  },
);

function overRest(options: UpstashOptions): Transport {
  const send = rest(options);
  let deletes = true;
  return {
    ...(options.subscribe && { wakeups: options.subscribe(options) }),
    ...keyLocking({
      set: (key, value, { px }) => send(["SET", key, value, "NX", "PX", String(px)]),
      eval: (script, keys, args) => send(["EVAL", script, String(keys.length), ...keys, ...args]),
    }),
    async deleteIf(key, value) {
      if (!deletes) return 0;
      try {
        return await send(["DELEX", key, "IFEQ", value]);
      } catch (error) {
        // Older servers lack the command. The caller then releases by a script.
        if (/unknown command|not available/i.test((error as Error).message)) deletes = false;
        throw error;
      }
    },
  };
}

/** Sends scripts with the flag until a server refuses it, as only Upstash knows it. */
function keyLocking(client: UpstashClient): Transport {
  let flagged = true;
  return {
    set: (key, value, options) => client.set(key, value, options),
    async eval(script, keys, args) {
      if (flagged && keys.length) {
        try {
          return await client.eval(KEY_LOCKING + script, keys, args);
        } catch (error) {
          if (!UNKNOWN_FLAG.test((error as Error).message)) throw error;
          flagged = false;
        }
      }
      return client.eval(script, keys, args);
    },
  };
}
