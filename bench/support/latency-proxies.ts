import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";

export interface Route {
  /** The server's port. */
  port: number;
  /** The added latency in milliseconds. Timers fire late, so measure the actual value. */
  roundTrip: number;
}

export interface LatencyProxies {
  /** The proxy port for each route. */
  ports: number[];
  close(): Promise<void>;
}

/** Starts proxies that add latency. They exit when this process does, even if it crashes. */
export async function startLatencyProxies(routes: readonly Route[]): Promise<LatencyProxies> {
  const child = spawn(
    process.execPath,
    [join(import.meta.dirname, "latency-proxy-process.ts"), JSON.stringify(routes)],
    {
      stdio: ["pipe", "pipe", "inherit"],
    },
  );
  const exited = once(child, "exit");
  const [line] = await Promise.race([
    once(createInterface(child.stdout), "line"),
    exited.then(() => {
      throw new Error("the process that delays connections ended");
    }),
  ]);
  return {
    ports: JSON.parse(line),
    async close() {
      child.stdin.end();
      await exited;
    },
  };
}
