// A run has its own network, mount, IPC and PID namespaces. They have no route out, and when their first process ends,
// the kernel kills the others and removes every address, mount and firewall rule.
import { type ChildProcess, spawn } from "node:child_process";
import { networkInterfaces } from "node:os";

const UNSHARE = ["unshare", "--net", "--mount", "--ipc", "--pid", "--mount-proc", "--fork", "--kill-child"];

/** Starts a command as the first process of a new sandbox, which ends with this process even after SIGKILL. */
export function startInSandbox(command: string[]): ChildProcess {
  return spawn("setpriv", ["--pdeathsig", "KILL", ...UNSHARE, ...command], { stdio: ["ignore", "inherit", "inherit"] });
}

/** Keeps a program that changes the firewall and kills processes from running anywhere else. */
export function assertInNewSandbox(): void {
  const hasNetwork = Object.keys(networkInterfaces()).length > 0;
  if (process.pid !== 1 || hasNetwork) throw new Error("This only runs in a sandbox. Use npm run test:partitions.");
}
