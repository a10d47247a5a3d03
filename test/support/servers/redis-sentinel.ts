import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findPrivateRedis } from "../install/redis.ts";
import type { RedisServer } from "./redis.ts";
import { spawnRedis } from "./redis-process.ts";

/** Starts a Sentinel that monitors this server under the name `it`. */
export async function startSentinel({ host, port }: Pick<RedisServer, "host" | "port">): Promise<RedisServer> {
  const source = await findPrivateRedis();
  if (source.kind === "docker") throw new Error("a sentinel needs redis-server on PATH");
  const dir = await mkdtemp(join(tmpdir(), "holdfast-sentinel-"));
  const [config, binary] = [join(dir, "sentinel.conf"), join(dir, "sentinel")];
  await writeFile(config, `sentinel monitor it ${host} ${port} 1\n`);
  // Sentinel requires a config file as its first argument.
  await writeFile(binary, `#!/bin/sh\nexec '${source.path}' '${config}' --sentinel "$@"\n`, { mode: 0o755 });

  const sentinel = await spawnRedis(binary, { dir });
  return {
    ...sentinel,
    async stop() {
      await sentinel.stop();
      await rm(dir, { recursive: true, force: true });
    },
  };
}
