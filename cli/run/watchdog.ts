// A second process, started by `run`. It ends the command in time when `run` cannot: because it was killed, stopped, or
// hangs. It knows the deadline of the lock, and that `run` is there, by a pipe.
import { createInterface } from "node:readline";
import type { Membership } from "./group.ts";
import { groupOf } from "./group.ts";
import { processes, startedWith } from "./processes.ts";
import { type Deadline, endGroup, until, watchdogDelay } from "./terminate.ts";

/** What is to be ended. */
export interface WatchedCommand extends Omit<Membership, "pid"> {
  pid?: number;
  grace: number;
  margin: number;
}

/** What `run` tells, one object a line. */
export interface WatchdogMessage {
  /** What is guarded: before it is started, and again with its process id. */
  command?: WatchedCommand;
  /** The lock's deadline, again after each renewal. */
  deadline?: Deadline;
  /** `run` is ending the command itself. */
  ending?: true;
  /** The command has ended. */
  over?: true;
}

/** The clocks are looked at this often, in milliseconds: while the machine sleeps timers do not run. */
const POLL_INTERVAL = 500;

// It is not the one to be told to end.
for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const) process.on(signal, () => {});

let { command, deadline, ending, over }: WatchdogMessage = {};
let timer: NodeJS.Timeout | undefined;
let done = false;

/** Its process id, also of one that `run` had no time to tell of: it is the oldest of those that have the mark. */
function pidOf({ pid, leads, mark }: WatchedCommand): number | undefined {
  if (pid) return pid;
  return processes().find((one) => (!leads || one.group === one.pid) && startedWith(one.pid, mark))?.pid;
}

async function end(): Promise<void> {
  if (done || !command || !deadline) return;
  const pid = pidOf(command);
  if (pid === undefined) return;
  done = true;
  clearTimeout(timer);
  const { grace, margin } = command;
  await endGroup(groupOf({ ...command, pid }), grace, () => (deadline ? until(deadline) - margin : 0));
  process.exit();
}

function watch(): void {
  clearTimeout(timer);
  if (done || over || !command || !deadline) return;
  const rest = watchdogDelay(until(deadline) - command.margin, command.grace, ending === true);
  if (rest <= 0) void end();
  // Also after that, as long as nothing is there to be ended: `run` may have been stopped before it started it.
  if (!done) timer = setTimeout(watch, Math.max(1, Math.min(rest > 0 ? rest : POLL_INTERVAL, POLL_INTERVAL)));
}

const lines = createInterface({ input: process.stdin });
lines.on("line", (line) => {
  const message = JSON.parse(line) as WatchdogMessage;
  command = message.command ?? command;
  deadline = message.deadline ?? deadline;
  ending ??= message.ending;
  over ??= message.over;
  if (over && !done) process.exit();
  watch();
});
lines.on("close", () => {
  void end();
  if (!done) process.exit();
});
