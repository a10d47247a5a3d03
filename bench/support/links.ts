import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";

export interface Link {
  /** The server's port. */
  port: number;
  /** The added latency in milliseconds. Timers fire late, so measure the actual value. */
  roundTrip: number;
}

export interface Links {
  /** The proxy port for each link. */
  ports: number[];
  close(): Promise<void>;
}

/** Starts proxies that add latency. They exit when this process does, even if it crashes. */
export async function startLinks(links: readonly Link[]): Promise<Links> {
  const child = spawn(process.execPath, [join(import.meta.dirname, "link-process.ts"), JSON.stringify(links)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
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
