import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "vitest";
import { type RedisServer, startRedis } from "./redis.ts";

const DURABLE = ["--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"];

/** A server that keeps its address and its data when it restarts. */
export interface DurableServer extends RedisServer {
  /** Starts it again after `stop`, as a replica if `primary` is given. */
  start(primary?: RedisServer): Promise<void>;
}

function argsFor(primary?: RedisServer): string[] {
  return primary ? [...DURABLE, "--replicaof", primary.host, `${primary.port}`] : DURABLE;
}

/** Runs a server until the test has finished, as a replica if `primary` is given. */
export async function startDurable(context: TestContext, primary?: RedisServer): Promise<DurableServer> {
  const dir = await mkdtemp(join(tmpdir(), "holdfast-restart-"));
  let server = await startRedis({ dir, args: argsFor(primary) });
  context.onTestFinished(() => server.stop().then(() => rm(dir, { recursive: true })));

  return {
    ...server,
    get pid() {
      return server.pid;
    },
    stop: () => server.stop(),
    kill: (signal) => server.kill(signal),
    async start(newPrimary) {
      server = await startRedis({ dir, port: server.port, args: argsFor(newPrimary) });
    },
  };
}
