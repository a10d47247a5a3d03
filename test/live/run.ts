import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";
import { startRedis } from "../support/redis-server.ts";
import { type RespClient, respClient } from "../support/resp.ts";
import { type RestServer, type RestServerOptions, startRestServer } from "../support/rest-server.ts";

export interface Emulator {
  rest: RestServer;
  redis: RespClient;
  variables: Record<string, string>;
}

/** Starts Upstash's REST API in front of a private Redis, until the test ends. */
export async function startEmulator(options: Partial<RestServerOptions> = {}): Promise<Emulator> {
  const server = await startRedis();
  const rest = await startRestServer({ redisUrl: server.url, ...options });
  const redis = respClient(server.url);
  onTestFinished(async () => {
    await rest.close();
    redis.close();
    await server.stop();
  });
  return { rest, redis, variables: { UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: rest.token } };
}

/** Runs `npm run test:live` with only these variables, so that it can never reach a real database. */
export async function runLive(variables: object, ...args: string[]): Promise<{ code: number; output: string }> {
  const { PATH, HOME } = process.env;
  const child = spawn("npm", ["run", "--silent", "--no-update-notifier", "test:live", "--", ...args], {
    cwd: fileURLToPath(new URL("../..", import.meta.url)),
    env: { PATH, HOME, ...variables },
  });

  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => (output += text));
  const [code] = await once(child, "close");
  return { code, output };
}
