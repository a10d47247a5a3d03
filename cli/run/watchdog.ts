// A separate process that terminates the command in time if `run` is killed, is suspended or hangs. It receives the
// lock's deadline over a pipe, which also tells it whether `run` is still alive.
import { createInterface } from "node:readline";
import { type Group, groupOf } from "./group.ts";
import type { Membership } from "./members.ts";
import { hasEnvironmentEntry, listProcesses } from "./processes.ts";
import { askGroupToExit, type Deadline, killGroup, timeUntil, watchdogDelay } from "./terminate.ts";

/** The command to terminate. */
export interface WatchedCommand extends Omit<Membership, "pid"> {
  pid?: number;
  grace: number;
  margin: number;
}

/** A message from `run`, sent as one line of JSON. */
export interface WatchdogMessage {
  /** Sent before the command is spawned, and again with its process ID. */
  command?: WatchedCommand;
  /** The lock's deadline, sent again after each renewal. */
  deadline?: Deadline;
  /** `run` is terminating the command itself. */
  ending?: true;
  /** The command has exited. */
  over?: true;
}

/**
 * How often to check the deadline, in milliseconds. Polling is needed because timers do not run while the machine is
 * asleep.
 */
const POLL_INTERVAL = 500;

// These signals are meant for `run` or the command, so the watchdog must survive them.
for (const signal of ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const) process.on(signal, () => {});

let { command, deadline, ending, over }: WatchdogMessage = {};
let timer: NodeJS.Timeout | undefined;
let group: Group | undefined;
let done = false;

/**
 * Returns the command's process ID. If `run` had no time to send it, this is the first listed process with the mark.
 */
function pidOf({ pid, leads, mark }: WatchedCommand): number | undefined {
  if (pid) return pid;
  return listProcesses().find((one) => (!leads || one.group === one.pid) && hasEnvironmentEntry(one.pid, mark))?.pid;
}

async function terminateCommand(): Promise<void> {
  if (done || !command || !deadline) return;
  const pid = pidOf(command);
  if (pid === undefined) return;

  done = true;
  clearTimeout(timer);
  const { grace, margin } = command;
  group ??= groupOf({ ...command, pid });
  const hasExited = await askGroupToExit(group, grace, () => (deadline ? timeUntil(deadline) - margin : 0), "lost");
  // Unlike `run`, this does not look for strays first, because reading every process can take longer than the margin.
  if (!hasExited) await killGroup(group);
  process.exit();
}

/** What `run` knows about the members is lost if it is killed, so this process keeps track of them too. */
function watchMembers(): void {
  if (group || !command?.pid) return;

  group = groupOf({ ...command, pid: command.pid });
  group.watchMembers();
}

function watchDeadline(): void {
  clearTimeout(timer);
  if (done || over || !command || !deadline) return;

  const rest = watchdogDelay(timeUntil(deadline) - command.margin, command.grace, ending === true);
  if (rest <= 0) void terminateCommand();
  // Keep polling past the deadline until the command exists, because `run` may have been suspended before spawning it.
  if (!done) timer = setTimeout(watchDeadline, Math.max(1, Math.min(rest > 0 ? rest : POLL_INTERVAL, POLL_INTERVAL)));
}

const lines = createInterface({ input: process.stdin });
lines.on("line", (line) => {
  const message = JSON.parse(line) as WatchdogMessage;
  command = message.command ?? command;
  deadline = message.deadline ?? deadline;
  ending ??= message.ending;
  over ??= message.over;

  if (over && !done) process.exit();
  watchMembers();
  watchDeadline();
});
lines.on("close", () => {
  void terminateCommand();
  if (!done) process.exit();
});
