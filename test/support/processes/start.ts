// Starts a child process that a test observes or signals, and fails the test if the child leaves a process behind.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { isGroupRunning } from "./group.ts";

export interface ProcessExit {
  code: number | null;
  signal: NodeJS.Signals | null;
  printed: string;
}

export interface RunningProcess {
  pid: number;
  /** Everything printed so far. */
  printed(): string;
  /** Waits until the output matches. Rejects if the process exits first. */
  prints(pattern: RegExp): Promise<RegExpExecArray>;
  kill(signal: NodeJS.Signals): void;
  ended: Promise<ProcessExit>;
  /** Waits until the process exits, and returns its output. Rejects unless the exit code is 0. */
  succeeds(): Promise<string>;
}

const groups = new Set<number>();
process.on("exit", () => groups.forEach(killGroup));

function killGroup(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch {
    // All of its processes have exited.
  }
  groups.delete(group);
}

/** Whether a process is still running after a grace period, because a build can exit just before its children. */
async function leftBehind(group: number): Promise<boolean> {
  for (let look = 0; look < 100 && isGroupRunning(group); look++) await sleep(50);
  return isGroupRunning(group);
}

/** Starts a command in its own process group, so that leaked child processes can be detected. */
export function startProcess(folder: string, command: string[], env: Record<string, string> = {}): RunningProcess {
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

  const ended = once(child, "close").then(async ([code, signal]): Promise<ProcessExit> => {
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
    async succeeds() {
      const { code, signal } = await ended;
      if (code !== 0) throw new Error(`${command.join(" ")} ended with ${code ?? signal}:\n${printed}`);
      return printed;
    },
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

export interface Service extends RunningProcess {
  url: string;
}

/** Starts a server on a free port, and waits until it has printed the port. */
export async function startService(folder: string, command: string[], env: Record<string, string>): Promise<Service> {
  const running = startProcess(folder, command, { ...env, PORT: "0" });
  const [, port] = await running.prints(/(?:port: |localhost:|0\.0\.0\.0:|127\.0\.0\.1:)(\d+)/);
  return { ...running, url: `http://127.0.0.1:${port}` };
}
