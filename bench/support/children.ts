// Contenders in processes of their own, which exit when they are disconnected.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";

/** Starts one process for each list of arguments. */
export function startChildren(program: string, args: string[][]): { children: ChildProcess[]; stop(): Promise<void> } {
  const children = args.map((each) => fork(program, each));

  async function stop(): Promise<void> {
    const running = children.filter(({ connected }) => connected);
    const exits = running.map((child) => once(child, "exit"));
    for (const child of running) child.disconnect();
    await Promise.all(exits);
  }
  return { children, stop };
}

export function responseOf(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onExit = () => reject(new Error("the contender's process ended"));
    child.once("exit", onExit).once("message", (message) => {
      child.off("exit", onExit);
      resolve(message);
    });
  });
}
