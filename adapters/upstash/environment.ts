// Reads the URL and token for `upstash.fromEnv`.

import type { Credentials } from "./options.ts";

/** An object such as `process.env`, or one with a `get` method such as `Deno.env`. */
type Environment = Record<string, unknown>;

/** Prefers the names from the Upstash console to those from the Vercel integration. */
export function readCredentials(env: object): Credentials {
  if (!env) {
    throw new TypeError("upstash.fromEnv(): pass a Worker's env or the environment variables of the Node.js process.");
  }

  return {
    url: readEither(env as Environment, "UPSTASH_REDIS_REST_URL", "KV_REST_API_URL"),
    token: readEither(env as Environment, "UPSTASH_REDIS_REST_TOKEN", "KV_REST_API_TOKEN"),
  };
}

/** Only reads the fallback if it is needed, because Deno may grant access to just one of the names. */
function readEither(env: Environment, name: string, fallbackName: string): string {
  const value = trimIfString(readVariable(env, name)) || trimIfString(readVariable(env, fallbackName));
  // `parseCredentials` has the advice for a value that is not a string.
  if (value) return value as string;

  throw new TypeError(
    `upstash.fromEnv(): neither ${name} nor ${fallbackName} is set. Set one of them. If the project has a cloudflare.config.ts, also declare it there.`,
  );
}

function trimIfString(value: unknown): unknown {
  return typeof value === "string" ? value.trim() : value;
}

/**
 * Reading a name can throw: a validated environment, such as envalid's, rejects names that it does not have, and Deno
 * rejects names that it has no permission for. Only the second is the application's problem.
 */
function readVariable(env: Environment, name: string): unknown {
  if (hasGetMethod(env)) return env.get(name);

  try {
    return env[name];
  } catch (error) {
    if (name in env) throw error;
    if (/^(NotCapable|PermissionDenied)$/.test(Object(error).name)) throw error;
    return undefined;
  }
}

function hasGetMethod(env: Environment): env is { get(name: string): unknown } {
  try {
    return typeof env.get === "function";
  } catch {
    return false;
  }
}
