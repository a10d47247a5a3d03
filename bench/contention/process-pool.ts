import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Address, Contender } from "../contenders/contender.ts";
import { type Acquisition, machineTime } from "./acquisitions.ts";
import type { Command, CommandResult, Reply, Run } from "./commands.ts";

/** A group of processes whose waiters contend for one lock. */
export interface ProcessPool {
  processes: number;
  open(contender: Contender, address: Address, connections?: number): Promise<void>;
  /** Starts all processes at the same time, and settles when the last one finishes. */
  run(contender: Contender, run: PoolRun): Promise<Acquisition[]>;
  /** The acquisitions so far. */
  report(): Promise<Acquisition[]>;
  /** Ends the processes, even if they are still waiting. */
  close(): Promise<void>;
}

export interface PoolRun extends Omit<Run, "startAt" | "waiters"> {
  /** The total across all processes. */
  waiters: number;
}

/** Starts the child processes. They exit when this process does, even if it crashes. */
export async function startProcessPool(processes: number): Promise<ProcessPool> {
  const children = Array.from({ length: processes }, startChild);
  const all = (command: Command) => Promise.all(children.map(({ send }) => send(command)));
  return {
    processes,
    async open({ protocol, name }, address, connections = 1) {
      await all({ type: "open", protocol, name, address, connections });
    },
    async run({ protocol, name }, run) {
      const startAt = machineTime() + 30;
      const until = (index: number) => Math.round((run.waiters * index) / processes);
      const results = await Promise.all(
        children.map(({ send }, index) => {
          const arrivals = run.arrivals && { ...run.arrivals, seed: run.arrivals.seed * processes + index };
          const waiters = until(index + 1) - until(index);
          return send({ type: "run", protocol, name, run: { ...run, arrivals, waiters, startAt } });
        }),
      );
      return results.flat();
    },
    async report() {
      return (await all({ type: "report" })).flat();
    },
    async close() {
      await Promise.all(children.map(({ close }) => close()));
    },
  };
}

interface Child {
  send(command: Command): Promise<Acquisition[]>;
  close(): Promise<void>;
}

function startChild(): Child {
  const child: ChildProcess = fork(join(import.meta.dirname, "process.ts"), { stdio: ["ignore", 2, 2, "ipc"] });
  const waiting = new Map<number, (result: CommandResult) => void>();
  const exited = once(child, "exit").then(() => {
    for (const settle of waiting.values()) settle({ error: "a child process exited" });
  });
  child.on("message", ({ id, result }: Reply) => {
    waiting.get(id)?.(result);
    waiting.delete(id);
  });
  let count = 0;
  return {
    async send(command) {
      const id = count++;
      const result = await new Promise<CommandResult>((resolve) => {
        waiting.set(id, resolve);
        child.send({ id, command });
      });
      if (!("error" in result)) return result.acquisitions;
      throw new Error(result.error);
    },
    async close() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}
