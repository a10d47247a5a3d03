import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";

const path = (file: string) => fileURLToPath(new URL(`../../../${file}`, import.meta.url));
export const NODE: string = process.execPath;
export const DENO: string = path("test/package/runtimes/node_modules/.bin/deno");
/** The native compiler, which starts ten times faster. */
export const TSC: string = path("node_modules/typescript7/bin/tsc");
export const BUN: string = path("test/node_modules/.bin/bun");
/** Preload this to skew a process's clock by `CLOCK_AHEAD_MS`. */
export const CLOCK_AHEAD: string = path("test/support/processes/clock-ahead.ts");

export interface End {
  code: number | null;
  signal: NodeJS.Signals | null;
  printed: string;
}

export interface Running {
  pid: number;
  /** Everything printed so far. */
  printed(): string;
  /** Waits until the output matches. Rejects if the process exits first. */
  prints(pattern: RegExp): Promise<RegExpExecArray>;
  kill(signal: NodeJS.Signals): void;
  ended: Promise<End>;
}

const groups = new Set<number>();
process.on("exit", () => groups.forEach(killGroup));

/** Whether any process in the group is still running. */
function alive(group: number): boolean {
  try {
    return process.kill(-group, 0);
  } catch {
    return false;
  }
}

function killGroup(group: number): void {
  if (alive(group)) process.kill(-group, "SIGKILL");
  groups.delete(group);
}

/** Whether a process is still running after a grace period, because a build can exit just before its children. */
async function leftBehind(group: number): Promise<boolean> {
  for (let look = 0; look < 100 && alive(group); look++) await sleep(50);
  return alive(group);
}

/** Starts a command in its own process group, so that leaked child processes can be detected. */
export function start(folder: string, command: string[], env: Record<string, string> = {}): Running {
  const [file = "", ...args] = command;
  const { PATH, HOME, TMPDIR, NODE_COMPILE_CACHE } = process.env;
  const child = spawn(file, args, {
    cwd: folder,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: { PATH, HOME, TMPDIR, NODE_COMPILE_CACHE, NO_COLOR: "1", ...env },
  });
  const group = child.pid as number;
  groups.add(group);
  let printed = "";
  const listeners = new Set<() => void>();
  const collect = (chunk: string) => {
    printed += chunk;
    for (const listener of listeners) listener();
  };
  child.stdout.setEncoding("utf8").on("data", collect);
  child.stderr.setEncoding("utf8").on("data", collect);

  const ended = once(child, "close").then(async ([code, signal]): Promise<End> => {
    const left = await leftBehind(group);
    killGroup(group);
    if (left) throw new Error(`${command.join(" ")} left a process behind`);
    return { code, signal, printed };
  });
  ended.catch(() => {});
  onTestFinished(async () => {
    killGroup(group);
    await ended;
  });

  return {
    pid: group,
    printed: () => printed,
    ended,
    kill: (signal) => void child.kill(signal),
    prints: (pattern) =>
      new Promise((resolve, reject) => {
        const look = () => {
          const match = pattern.exec(printed);
          if (!match) return;
          listeners.delete(look);
          resolve(match);
        };
        listeners.add(look);
        look();
        ended.then(
          () => reject(new Error(`${command.join(" ")} ended without printing ${pattern}:\n${printed}`)),
          reject,
        );
      }),
  };
}

/** Runs a command and returns its output. Rejects unless it exits with code 0. */
export async function run(folder: string, command: string[], env?: Record<string, string>): Promise<string> {
  const { code, signal, printed } = await start(folder, command, env).ended;
  if (code !== 0) throw new Error(`${command.join(" ")} ended with ${code ?? signal}:\n${printed}`);
  return printed;
}

export interface Service extends Running {
  url: string;
}

/** Starts a server on a free port, and waits until it has printed the port. */
export async function serve(folder: string, command: string[], env: Record<string, string>): Promise<Service> {
  const running = start(folder, command, { ...env, PORT: "0" });
  const [, port] = await running.prints(/(?:port: |localhost:|0\.0\.0\.0:|127\.0\.0\.1:)(\d+)/);
  return { ...running, url: `http://127.0.0.1:${port}` };
}
