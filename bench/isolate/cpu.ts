import { AsyncLocalStorage } from "node:async_hooks";
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { existsSync, readdirSync, readFileSync } from "node:fs";

/** Only Linux reports the CPU time of another process precisely enough. */
export const HAS_CPU_TIME: boolean = existsSync("/proc/self/schedstat");

/** The CPU time of all threads of a process in milliseconds, or `NaN` on a system that does not report it. */
export function cpuTimeOf(pid: number): number {
  if (!HAS_CPU_TIME) return Number.NaN;

  const nanoseconds = readdirSync(`/proc/${pid}/task`).map((thread) =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"), 10),
  );
  return nanoseconds.reduce((sum, each) => sum + each, 0) / 1e6;
}

/** Lists the processes that `start` spawns, because Miniflare does not expose the PID of workerd. */
export async function withChildren<Result>(start: () => Promise<Result>): Promise<[Result, ChildProcess[]]> {
  // Other code may spawn processes at the same time.
  const context = new AsyncLocalStorage<ChildProcess[]>();
  const record = (message: unknown) => context.getStore()?.push((message as { process: ChildProcess }).process);
  const children: ChildProcess[] = [];

  subscribe("child_process", record);
  try {
    return [await context.run(children, start), children];
  } finally {
    unsubscribe("child_process", record);
  }
}
