import { isRedis, type RedisConnection } from "./connect/connection.ts";
import type { Session } from "./session.ts";

export const NEEDS_KEYS = "rejects scripts without keys, which suggests that it is sharded";
export const PARTIAL_LISTING = "listings may include locks from only one shard";
export const PASS_LOCK_NAMES = "Pass lock names to status and reset";

/**
 * Runs a script without keys, and retries with `key` if the server rejects it. If both fail, rejects with the first
 * error.
 */
export async function tryScript(
  { command, isServerError }: Pick<RedisConnection, "command" | "isServerError">,
  key: string,
): Promise<{ reply: unknown; needsKeys: boolean }> {
  try {
    return { reply: await command("EVAL", "return 1", "0"), needsKeys: false };
  } catch (error) {
    if (!isServerError(error)) throw error;
    // A Cluster node may reject this key.
    const reply = await command("EVAL", "return 1", "1", key).catch(() => Promise.reject(error));
    // A transient failure, such as LOADING or HTTP 502, does not mean that keys are required.
    return { reply, needsKeys: (error as Error).message.startsWith("ERR ") };
  }
}

/** Returns why the server appears to be sharded. Some sharded services cannot be detected. */
async function detectSharding(connection: RedisConnection, key: string): Promise<string | undefined> {
  const [script, info] = await Promise.all([
    tryScript(connection, key).catch(() => undefined),
    connection.server.kind === "tcp" ? connection.command("INFO", "cluster").catch(() => "") : "",
  ]);
  if (script?.needsKeys) return NEEDS_KEYS;
  return /^cluster_enabled:1/m.test(String(info)) ? "is in cluster mode" : undefined;
}

/**
 * Resolves to a function that warns if a listing may be incomplete, because the listing script sees only the shard that
 * it runs on.
 */
export async function prepareShardWarning({ connections, output }: Session, prefix: string): Promise<() => void> {
  const [connection, ...others] = (await connections()).filter(isRedis);
  // Skipped for a quorum, where one unresponsive server would delay the listing. `doctor` checks each server.
  const sign = connection && others.length === 0 && (await detectSharding(connection, prefix));
  if (!sign) return () => {};
  const message = `${connection.server.label} ${sign}: ${PARTIAL_LISTING}. ${PASS_LOCK_NAMES}.`;
  return () => output.event(message, { event: "partial", message });
}
