// Sends a script's hash instead of its source. See "Hashes over REST" in docs/internals/protocol.md.

import type { Failure } from "../../src/backend/failures.ts";
import { classifyRedis } from "../../src/backend/redis-errors.ts";
import { hasReplyFields, isStringList } from "../../src/backend/reply.ts";
import { RELEASE, SCAN } from "../../src/protocol/lock-scripts.ts";
import { SHARED_QUERY } from "../../src/protocol/shared-scripts.ts";
import { isShortGrant } from "../../src/protocol/short-replies.ts";
import { readArguments } from "../../src/protocol/signatures.ts";
import { encodeScript, type ScriptCommand, type SendCommand, type SendScript } from "../support/command.ts";
import { findHash, hashInBackground, isNoScriptError } from "../support/script-hashes.ts";
import { inDoubtError } from "./in-doubt.ts";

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
export function createScriptSender(databaseId: string, send: SendCommand): SendScript {
  const server = findServerScripts(databaseId);

  return async (command) => {
    if (needsSource(command)) return await send(encodeScript(command));

    const { source, timeout } = command;
    async function sendSource(): Promise<unknown> {
      hashInBackground(source);
      const reply = await send(encodeScript(command));
      if (isLockReply(reply, command)) server.onSourceRun(source);
      return reply;
    }

    const hasTimeToRepeat = timeout === undefined || timeout >= MIN_TIME_FOR_HASH;
    const hash = hasTimeToRepeat && server.findHash(source);
    return await (hash ? tryHash(server, command, () => send(encodeScript(command, hash)), sendSource) : sendSource());
  };
}

/**
 * A release's caller may be gone before a second request. Only a lease's plain release takes that risk, because every
 * uncontended lock sends it, and its caller waits for it.
 */
function needsSource({ kind, script, args }: ScriptCommand): boolean {
  if (kind !== "release") return false;
  return script !== RELEASE || !readArguments("release", args).receiptMode;
}

/** Sends the hash, and then the source if that may help. A proxy may refuse a hash in any words. */
async function tryHash(
  server: ServerScripts,
  command: ScriptCommand,
  sendHash: () => Promise<unknown>,
  sendSource: () => Promise<unknown>,
): Promise<unknown> {
  // Read first, so that the commands of one pipeline count as one failure.
  const supportBefore = server.support;
  let supportAfter: HashSupport = "refused";
  let mayHaveRun = true;

  try {
    const reply = await sendHash();
    if (isLockReply(reply, command)) {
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

/** Whether the script can return this. An application's mock may respond to every hash as if it were a rate limiter's. */
function isLockReply(reply: unknown, { script }: ScriptCommand): boolean {
  if (script === SHARED_QUERY || script === SCAN) return isStringList(reply);
  return typeof reply === "number" ? isShortGrant(reply) : hasReplyFields(reply);
}
