import { findPrivateRedis } from "../install/redis.ts";
import type { RedisServer } from "./redis.ts";
import { spawnRedis } from "./redis-process.ts";

interface SentinelOptions {
  /** How many Sentinels must agree that the primary is down. */
  quorum?: number;
  /** More lines of its configuration, without the leading "sentinel". */
  settings?: string[];
  /** Extra arguments for redis-server. */
  args?: string[];
}

/** Starts a Sentinel that monitors this server under the name `it`. */
export async function startSentinel(
  { host, port }: Pick<RedisServer, "host" | "port">,
  { quorum = 1, settings = [], args = [] }: SentinelOptions = {},
): Promise<RedisServer> {
  const source = await findPrivateRedis();
  if (source.kind === "docker") throw new Error("a sentinel needs redis-server on PATH");

  const config = [`monitor it ${host} ${port} ${quorum}`, ...settings].map((line) => `sentinel ${line}\n`).join("");
  return spawnRedis(source.path, { config, args: [...args, "--sentinel"] });
}
