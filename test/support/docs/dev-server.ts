// Starts `holdfast dev` as the manual says, but on a free port.
import { join } from "node:path";
import { parseEnv } from "node:util";
import { NODE } from "../processes/executables.ts";
import { startProcess } from "../processes/start.ts";
import { root } from "./markdown.ts";

/** The addresses in the manual, which a test must replace, because it does not own those ports. */
export const MANUAL_DEV_URL = "http://127.0.0.1:8079";
export const MANUAL_REDIS_URL = "redis://127.0.0.1:6379";

/** Matches the two lines that the server prints when it is ready. */
export const DEV_VARIABLES: RegExp = /^UPSTASH_REDIS_REST_URL=(.+)\nUPSTASH_REDIS_REST_TOKEN=.+\n/m;

export interface DevServer {
  url: string;
  /** The lines that it printed for `.dev.vars`. */
  lines: string;
  variables: Record<string, string>;
}

/** Turns a command from the manual, such as `npx --no-install holdfast status`, into one that runs the built CLI. */
export function builtCli(command: string): string[] {
  const [, args] = /^npx --no-install holdfast (.+)$/.exec(command.trim()) ?? [];
  if (!args) throw new Error(`not a holdfast command: ${command}`);
  return [NODE, join(root, "dist/cli/main.js"), ...args.split(" ")];
}

export function variablesIn(lines: string): Record<string, string> {
  return { ...parseEnv(lines) } as Record<string, string>;
}

/** Runs the server until the test ends. */
export async function startDevServer(command = "npx --no-install holdfast dev"): Promise<DevServer> {
  const [lines, url = ""] = await startProcess(root, [...builtCli(command), "--port", "0"]).prints(DEV_VARIABLES);
  return { url, lines, variables: variablesIn(lines) };
}

/** An env file that points the Upstash adapter at this URL. */
export function devVarsFor(url: string): string {
  return `UPSTASH_REDIS_REST_URL=${url}\nUPSTASH_REDIS_REST_TOKEN=local\n`;
}
