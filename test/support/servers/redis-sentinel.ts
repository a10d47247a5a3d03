import { findPrivateRedis } from "../install/redis.ts";
import type { RedisServer } from "./redis.ts";
import { spawnRedis } from "./redis-process.ts";

/** Starts a Sentinel that monitors this server under the name `it`. */
export async function startSentinel({ host, port }: Pick<RedisServer, "host" | "port">): Promise<RedisServer> {
  const source = await findPrivateRedis();
  if (source.kind === "docker") throw new Error("a sentinel needs redis-server on PATH");

  return spawnRedis(source.path, { config: `sentinel monitor it ${host} ${port} 1\n`, args: ["--sentinel"] });
}
