/**
 * Locks on Cloudflare without Redis: each name has a Durable Object.
 *
 * @module holdfast/durable-object
 */
import type { Transport } from "../src/api/transport.ts";
import { explain, SETUP } from "./durable-object/advice.ts";
import { NamedObject } from "./durable-object/object.ts";
import { OPERATIONS } from "./durable-object/operations.ts";
import type { Socket } from "./durable-object/platform.ts";
import { subscription } from "./durable-object/subscription.ts";
import { sendVersion1 } from "./durable-object/version-1.ts";

/** The type of a Durable Object that holds a lock, for the types of a binding: `DurableObjectNamespace<LocksObject>`. */
export interface LocksObject {
  /** Cloudflare's types recognise a class of Durable Objects by this member. It has no value. */
  readonly __DURABLE_OBJECT_BRAND: never;
}

/**
 * The class of the Durable Objects that hold the locks, one for each name. Export it from your Worker's main module, and
 * name it in the Worker's configuration. It has nothing for a program to call.
 */
export const LocksObject: new (state: unknown, env?: unknown) => LocksObject = NamedObject;

/** The members of an object's response that the adapter uses. */
export interface LocksResponse {
  readonly status: number;
  json(): Promise<unknown>;
  text?(): Promise<string>;
  readonly webSocket?: unknown;
}

/** The members of a binding that the adapter uses. A `DurableObjectNamespace` of Cloudflare's types fits. */
export interface LocksNamespace {
  idFromName(name: string): object;
  get(
    id: object,
    options?: object,
  ): {
    fetch(
      url: string,
      init?: { method?: string; body?: string; headers?: Record<string, string> },
    ): Promise<LocksResponse>;
  };
}

/** Options of {@link durableObject}. */
export interface DurableObjectOptions {
  /**
   * Where Cloudflare creates the object of a name at the name's first use: `"weur"`, `"enam"` and other hints. For a
   * jurisdiction pass `env.LOCKS.jurisdiction("eu")` as the binding everywhere: in another jurisdiction the same name is
   * another lock. Local runs have no jurisdictions: pass `env.LOCKS` there.
   *
   * @default near the first caller
   */
  locationHint?: string | undefined;
}

/** How often a waiter sends a request without a message, in milliseconds: its socket may have ended unnoticed. */
const INTERVAL = 30_000;

/**
 * Locks in Durable Objects, for Cloudflare Workers without Redis. Everything works as over Redis except `list()`, as no
 * object knows all names.
 *
 * @param binding The binding of the class {@link LocksObject}.
 * @throws {TypeError} if the binding is missing. The message says what to add to the Worker's configuration.
 * @example
 * ```ts
 * import { createLocks } from "holdfast";
 * import { durableObject } from "holdfast/durable-object";
 *
 * export { LocksObject } from "holdfast/durable-object";
 *
 * const locks = createLocks(durableObject(env.LOCKS)); // with { waitUntil: ctx } in a handler
 * ```
 */
export function durableObject(binding: LocksNamespace, { locationHint }: DurableObjectOptions = {}): Transport {
  if (typeof binding?.idFromName !== "function")
    throw new TypeError(`durableObject(): the Durable Object binding is missing. ${SETUP}`);

  async function send(key: string, path: string, init: object): Promise<LocksResponse> {
    const object = binding.get(binding.idFromName(key), locationHint ? { locationHint } : undefined);
    const response = await object.fetch(`http://holdfast/${path}`, init).catch(explain);
    if (response.status === 200 || response.status === 101) return response;
    // An object refuses with 400. Any other status is the platform's, whose reason is plain text.
    if (response.status !== 400) explain(new Error((await response.text?.()) || `HTTP ${response.status}`));
    const { error, hint, kind = kindOfOlder(error) } = (await response.json()) as Refusal;
    throw Object.assign(refused(error, hint), { kind });
  }

  async function call(operation: string, keys: string[], args: string[]): Promise<unknown> {
    const body = JSON.stringify([keys, args]);
    return (await send(keys[0] as string, operation, { method: "POST", body })).json();
  }

  /** Whether an object has refused version 2. Newer objects serve version 1, too. */
  let isOlderObject = false;

  async function callEitherVersion(operation: string, keys: string[], args: string[]): Promise<unknown> {
    try {
      if (!isOlderObject) return await call(operation, keys, args);
    } catch (error) {
      if (Object(error).kind !== "unknown-operation") throw error;
      isOlderObject = true;
    }
    return sendVersion1(args, (older) => call(operation.replace("/2", "/1"), keys, older));
  }

  return {
    server: "The Durable Object",
    set: (key, value, { px }) => call("set/1", [key], [value, `${px}`]),
    async eval(script, keys, args) {
      const operation = OPERATIONS.get(script);
      if (operation) return (operation.endsWith("/2") ? callEitherVersion : call)(operation, keys, args);
      if (keys.length) throw refused("ERR a Durable Object can only run holdfast's own scripts");
      throw refused(
        "each lock has its own Durable Object, so locks cannot be listed",
        "Keep track of your lock names yourself",
      );
    },
    wakeups: {
      interval: INTERVAL,
      listen: (channel, onMessage, key = "") =>
        subscription(onMessage, async () => {
          const path = `listen/1?channel=${encodeURIComponent(channel)}`;
          return (await send(key, path, { headers: { upgrade: "websocket" } })).webSocket as Socket;
        }),
    },
  };
}

/** The body of an object's 400 response. */
interface Refusal {
  error: string;
  hint?: string;
  kind?: string | undefined;
}

/** Objects up to 8a1e511 send no `kind`. They are released, so their wording cannot change. */
const kindOfOlder = (error: string) => (error.startsWith("the object does not know") ? "unknown-operation" : undefined);

const refused = (error: string, hint?: string) => Object.assign(new Error(error), { definitive: true, hint });
