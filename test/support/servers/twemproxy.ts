import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findOnPath } from "../install/apt.ts";
import { sendOnce } from "../redis/resp.ts";
import { until } from "../until.ts";
import { freePort } from "./free-port.ts";
import type { RedisServer } from "./redis.ts";

// The shell kills the proxy when our end of its stdin closes, which happens even if the tests are killed.
const WATCHED = '"$@" & read -r _; kill -KILL $!; wait';

export function installedTwemproxy(): string | undefined {
  return findOnPath("nutcracker") ?? ["/usr/sbin/nutcracker"].find(existsSync);
}

/** Starts twemproxy in front of these shards. A key's shard depends only on the key, and not on their ports. */
export async function startTwemproxy(shards: readonly RedisServer[]): Promise<{ url: string; stop(): Promise<void> }> {
  const program = installedTwemproxy();
  if (!program) throw new Error("This test needs twemproxy. Install the package nutcracker.");

  const [port, statsPort] = [await freePort(), await freePort()];
  const folder = mkdtempSync(join(tmpdir(), "holdfast-twemproxy-"));
  const settings = join(folder, "nutcracker.yml");
  const servers = shards.map((shard, index) => `    - ${shard.host}:${shard.port}:1 shard${index}\n`).join("");
  writeFileSync(settings, `locks:\n  listen: 127.0.0.1:${port}\n  redis: true\n  hash: md5\n  servers:\n${servers}`);

  const args = ["--conf-file", settings, "--stats-addr", "127.0.0.1", "--stats-port", `${statsPort}`];
  const shell = spawn("/bin/sh", ["-c", WATCHED, "sh", program, ...args], { stdio: ["pipe", "ignore", "ignore"] });
  const exited = once(shell, "exit");
  const url = `redis://127.0.0.1:${port}`;
  const responds = async () => (await sendOnce(url, "PING").catch(() => undefined)) === "PONG";
  await until(responds, `twemproxy on port ${port} did not respond`);

  return {
    url,
    async stop() {
      shell.stdin.destroy();
      await exited;
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
