import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { until } from "../until.ts";

export interface SupervisedServer {
  pause(): Promise<void>;
  resume(): Promise<void>;
  /** Kills the server. `start` then recovers its data. */
  crash(): Promise<void>;
  /** `args` are added to the server's command line until it stops. */
  start(...args: string[]): Promise<void>;
  /** Kills the server and removes its folder. */
  stop(): Promise<void>;
}

/**
 * A shell script that runs a server and sends it each signal that is named on stdin. It kills the server when our end of
 * stdin closes, which happens even if the tests are killed.
 */
export const supervisorScript = (kill: (signal: string) => string = (signal) => `kill -s ${signal} $!`): string =>
  `"$@" >>log 2>&1 & while read -r name; do ${kill("$name")}; echo; done; ${kill("KILL")}; wait`;

/**
 * Starts a server in `cwd`, and waits until it logs `ready`. `command` is a {@link supervisorScript} and its arguments.
 */
export async function supervise(cwd: string, command: string[], ready: string): Promise<SupervisedServer> {
  const log = join(cwd, "log");
  let signal = async (_name: string) => {};
  let crash = async () => {};
  const server: SupervisedServer = {
    pause: () => signal("STOP"),
    resume: () => signal("CONT"),
    crash: () => crash(),
    async start(...args) {
      rmSync(log, { force: true });
      const shell = spawn("/bin/sh", ["-c", ...command, ...args], { cwd, stdio: ["pipe", "pipe", "ignore"] });
      const exited = once(shell, "exit");
      signal = async (name) => {
        shell.stdin.write(`${name}\n`);
        await once(shell.stdout, "data");
      };
      crash = async () => {
        shell.stdin.destroy();
        await exited;
      };
      // Its own log also proves that no other server has taken the port.
      const logged = () => (existsSync(log) ? readFileSync(log, "utf8") : "");
      await until(async () => logged().includes(ready), "the server did not start", 100_000).catch(async (error) => {
        const end = logged().slice(-2000);
        await server.stop();
        throw new Error(`${error.message}. Its log ends with: ${end}`);
      });
    },
    async stop() {
      await crash();
      rmSync(cwd, { recursive: true, force: true });
    },
  };
  await server.start();
  return server;
}
