// Sends a script's hash instead of its source. See "Hashes over REST" in docs/internals/protocol.md.

import type { Failure } from "../../src/backend/failures.ts";
import { classifyRedis } from "../../src/backend/redis-errors.ts";
import { SHARED_QUERY } from "../../src/protocol/shared-scripts.ts";
import { isShortGrant } from "../../src/protocol/short-replies.ts";
import { findHash, hashInBackground, isNoScriptError } from "../support/script-hashes.ts";
import { inDoubtError } from "./in-doubt.ts";
import type { Evaluate } from "./key-locking.ts";
import type { SendCommand } from "./pipeline.ts";

/** With less time than this left, in milliseconds, a command may not get to send a second request. */
const MIN_TIME_FOR_HASH = 1000;

/** An application may have a database for each tenant. Forgetting one only costs its scripts' sources. */
const MAX_SERVERS = 100;

/** How hashes have fared on a server. `doubted` gives them one more chance, and `refused` is final. */
type HashSupport = "untried" | "working" | "doubted" | "refused";

/** What we know about the script cache of one server. */
class ServerScripts {
  readonly #loaded = new Set<string>();
  #support: HashSupport = "untried";

  get support(): HashSupport {
    return this.#support;
  }

  /** Returns the script's hash if the server should know it. */
  findHash(script: string): string | undefined {
    return this.#support !== "refused" && this.#loaded.has(script) ? findHash(script) : undefined;
  }

  onSourceRun(script: string): void {
    this.#loaded.add(script);
  }

  /** The server has probably lost its other scripts too. In an outage, this keeps every retry to one request. */
  forgetScripts(): void {
    this.#loaded.clear();
  }

  setSupport(support: HashSupport): void {
    if (this.#support !== "refused") this.#support = support;
  }
}

/** Kept for the module, because a Worker may create an adapter for every request. */
const scriptsByDatabase = new Map<string, ServerScripts>();

function findServerScripts(databaseId: string): ServerScripts {
  const known = scriptsByDatabase.get(databaseId);
  if (known) return known;

  if (scriptsByDatabase.size >= MAX_SERVERS) scriptsByDatabase.clear();
  const server = new ServerScripts();
  scriptsByDatabase.set(databaseId, server);
  return server;
}

/** Returns a function that runs a script with EVALSHA once this database has run its source. */
export function createScriptSender(databaseId: string, send: SendCommand): Evaluate {
  const server = findServerScripts(databaseId);

  return async (script, keys, args, timeout, onCopy, requests) => {
    const sendAs = (name: string, scriptOrHash: string) =>
      send([name, scriptOrHash, `${keys.length}`, ...keys, ...args], { timeout, onCopy, requests });

    // A release's caller may be gone before a second request, and a repeat after a 502 would be another copy.
    const isRelease = !requests;
    if (isRelease) return await sendAs("EVAL", script);

    async function sendSource(): Promise<unknown> {
      hashInBackground(script);
      const reply = await sendAs("EVAL", script);
      if (isLockReply(reply, script)) server.onSourceRun(script);
      return reply;
    }

    const hasTimeToRepeat = timeout === undefined || timeout >= MIN_TIME_FOR_HASH;
    const hash = hasTimeToRepeat && server.findHash(script);
    return await (hash ? tryHash(server, script, () => sendAs("EVALSHA", hash), sendSource) : sendSource());
  };
}

/** Sends the hash, and then the source if that may help. A proxy may refuse a hash in any words. */
async function tryHash(
  server: ServerScripts,
  script: string,
  sendHash: () => Promise<unknown>,
  sendSource: () => Promise<unknown>,
): Promise<unknown> {
  // Read first, so that the commands of one pipeline count as one failure.
  const supportBefore = server.support;
  let supportAfter: HashSupport = "refused";
  let mayHaveRun = true;

  try {
    const reply = await sendHash();
    if (isLockReply(reply, script)) {
      server.setSupport("working");
      return reply;
    }
  } catch (error) {
    const failure = classifyRedis(error);
    if (isUnrelatedToHash(failure)) throw error;

    supportAfter = deservesAnotherChance(supportBefore, error, failure) ? "doubted" : "refused";
    mayHaveRun = !failure.refused;
    if (failure.situation === "unanswered") {
      // The caller has given up, so no source can show whether the hash was the cause.
      server.forgetScripts();
      server.setSupport(supportAfter);
      throw error;
    }
  }

  server.forgetScripts();
  try {
    const reply = await sendSource();
    server.setSupport(supportAfter);
    return reply;
  } catch (error) {
    throw mayHaveRun ? inDoubtError(error) : error;
  }
}

/** The source would fail in the same way, and only add to the load or the bill. */
function isUnrelatedToHash({ kind, situation }: Failure): boolean {
  if (situation === "rate-limited" || situation === "overtaken") return true;
  return kind === "capacity" || kind === "control-flow";
}

/** Any server can lose its scripts, and one that has run a hash can also have an outage, but not twice in a row. */
function deservesAnotherChance(support: HashSupport, error: unknown, { retryable }: Failure): boolean {
  if (support === "doubted") return false;
  if (isNoScriptError(error)) return true;
  return support === "working" && retryable;
}

/**
 * Whether one of our scripts can return this: an outcome and its fields, a list of strings that start with "=", or a
 * fencing token. An application's mock may respond to every hash as if it were a rate limiter's.
 */
function isLockReply(reply: unknown, script: string): boolean {
  if (typeof reply === "number") return isShortGrant(reply);
  if (!Array.isArray(reply)) return false;
  if (reply.length === 0) return script.endsWith(SHARED_QUERY);
  return typeof reply[0] === "string" && /^[a-z=]/.test(reply[0]);
}
