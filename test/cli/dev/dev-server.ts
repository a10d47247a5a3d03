import { Redis as UpstashRedis } from "@upstash/redis";
import { afterAll, describe, inject, test, vi } from "vitest";
import type { Transport } from "../../../src/index.ts";
import { rawCommands } from "../../support/redis/raw-commands.ts";
import type { Suite } from "../../support/scenarios/suite.ts";
import { FLUSHES_SCRIPTS } from "../../support/short-suite.ts";
import { PREFIX, type Running, start } from "../support.ts";

/** Loads an entry of the build, whose minified scripts are what most applications send. */
const built = (entry: string) => import(/* @vite-ignore */ new URL(`../../../dist/${entry}.js`, import.meta.url).href);

export const createLocks: typeof import("../../../src/index.ts").createLocks = (await built("index")).createLocks;
const { upstash }: typeof import("../../../adapters/upstash.ts") = await built("upstash");
const { subscribe }: typeof import("../../../adapters/upstash-subscribe.ts") = await built("upstash-subscribe");

export interface DevServer extends Running {
  url: string;
  /** The variables that it printed. */
  env: Record<string, string>;
}

/** Starts `holdfast dev` on a free port. It stops after the file's tests. */
export async function startDev(flags: string[] = [], env: Record<string, string> = {}): Promise<DevServer> {
  const running = start(["dev", "--port", "0", ...flags], env);
  await running.says("UPSTASH_REDIS_REST_TOKEN=");

  const lines = running.out().trim().split("\n");
  const printed = Object.fromEntries(lines.map((line) => line.split("=")));
  return { ...running, url: printed.UPSTASH_REDIS_REST_URL, env: printed };
}

/** The timeout allows for a busy machine, because a bare transport does not retry requests the way a lock does. */
const timeout = 20_000;

export const DEV_CLIENTS: Record<"fetch" | "subscribe" | "upstash(client)", (server: DevServer) => Transport> = {
  fetch: ({ env }) => upstash.fromEnv(env, { timeout }),
  subscribe: ({ env }) => upstash.fromEnv(env, { timeout, subscribe }),
  "upstash(client)": ({ url }) => upstash(new UpstashRedis({ url, token: "local" })),
};

/** Runs a suite of the built package with every client and in both modes. */
export function testDevConformance(suite: Suite): void {
  vi.setConfig({ maxConcurrency: 20, testTimeout: 60_000 });
  const redis = rawCommands([inject("redisUrl")]);
  afterAll(() => redis.close());

  const modes = [
    { mode: "in memory", flags: [], commands: undefined },
    { mode: "with --redis", flags: ["--redis", inject("redisUrl")], commands: redis.send },
  ];
  for (const { mode, flags, commands } of modes) {
    let server: Promise<DevServer> | undefined;

    for (const [client, connect] of Object.entries(DEV_CLIENTS)) {
      describe(`${mode}, ${client}`, () =>
        suite({
          test: (name, run) => !FLUSHES_SCRIPTS.test(name) && test.concurrent(name, run),
          async transport() {
            server ??= startDev(flags);
            return connect(await server);
          },
          prefix: PREFIX,
          commands,
        }));
    }
  }
}
