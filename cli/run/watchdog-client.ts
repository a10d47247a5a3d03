import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { WatchdogMessage } from "./watchdog.ts";

/** holdfast's end of the pipe to the guardian. */
export interface WatchdogClient {
  send(message: WatchdogMessage): void;
}

/** Starts the guardian in a session of its own: no signal to holdfast's group, or from the terminal, reaches it. */
export function startWatchdog(onLoss: () => void): WatchdogClient {
  const file = import.meta.url.endsWith(".ts") ? "./watchdog.ts" : "./watchdog.js";
  // If no file descriptor is left, the guardian has no pipe, and `spawn` emits an error.
  const watchdog: ChildProcess = spawn(process.execPath, [fileURLToPath(new URL(file, import.meta.url))], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    // Empty: no secrets, and no HOLDFAST_TOKEN, which marks a process as the command's.
    env: {},
  });
  let over = false;
  const lost = () => {
    if (!over) onLoss();
  };
  watchdog.on("error", lost);
  watchdog.on("exit", lost);
  watchdog.stdin?.on("error", () => {});
  watchdog.unref();
  return {
    send(message) {
      over ||= message.over === true;
      if (watchdog.stdin?.writable) watchdog.stdin.write(`${JSON.stringify(message)}\n`);
    },
  };
}
