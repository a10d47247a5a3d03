import { setTimeout as sleep } from "node:timers/promises";
import type { Group } from "./group.ts";

/** How often to check for remaining processes, in milliseconds. */
const POLL_INTERVAL = 25;
/** How long to wait after SIGKILL, in milliseconds. A process that survives this long cannot be killed. */
const KILL_TIMEOUT = 2000;

/** A point in time on both clocks. The monotonic clock is shared by all processes on a machine. */
export interface Deadline {
  mono: number;
  wall: number;
}

function monotonicNow(): number {
  return Number(process.hrtime.bigint() / 1000n) / 1000;
}

export function deadlineIn(ms: number): Deadline {
  return { mono: monotonicNow() + ms, wall: Date.now() + ms };
}

/** Milliseconds until the deadline, by whichever clock reaches it first. */
export function timeUntil({ mono, wall }: Deadline): number {
  return Math.min(mono - monotonicNow(), wall - Date.now());
}

/** How long before the deadline all processes must be gone, because timers fire late on a busy machine. */
export function killMargin(ttl: number): number {
  return Math.min(ttl / 10, 100);
}

/** How long the watchdog waits for `run` to act first, in milliseconds. */
const HEAD_START = 100;

/**
 * How long the watchdog should wait when `timeLeft` milliseconds remain. It gives `run` a head start, taken out of the
 * grace period. If `run` has `begun` terminating the command, only the final SIGKILL is left to do. A short grace
 * period never delays that.
 */
export function watchdogDelay(timeLeft: number, grace: number, begun: boolean): number {
  return timeLeft - (begun ? 0 : Math.max(0, grace - HEAD_START));
}

/** Why a group is terminated: its lock is lost, or the command has exited and left processes behind. */
export type TerminationCause = "lost" | "exited";

/**
 * Terminates a group with SIGTERM, then sends SIGKILL after `grace`, or earlier if `timeLeft` reaches zero. Resolves
 * once every process has exited or cannot be killed. The result is true if nothing that the group started is still
 * running.
 *
 * A job in its own session outlives this, because it looks the same as a daemon that other programs rely on.
 */
export async function terminateGroup(
  group: Group,
  grace: number,
  timeLeft: () => number,
  cause: TerminationCause,
): Promise<boolean> {
  if (await askGroupToExit(group, grace, timeLeft, cause)) return true;

  // Check for strays before SIGKILL, because a nested `run` that is killed cannot terminate its own command.
  const strays = group.hasStrays();
  await killGroup(group);
  return !strays && !group.hasRunningMembers();
}

/** Sends SIGTERM. Resolves to whether every process has exited within `grace`, and before `timeLeft` reached zero. */
export async function askGroupToExit(
  group: Group,
  grace: number,
  timeLeft: () => number,
  cause: TerminationCause,
): Promise<boolean> {
  const graceEnd = deadlineIn(grace);
  if (Math.min(grace, timeLeft()) > 0) {
    // After an exit, a process that already got a forwarded SIGTERM only gets the SIGKILL, as do the children that it
    // has started since, because a second SIGTERM could cut its shutdown short.
    if (cause === "lost") group.signalAllMembers("SIGTERM");
    else group.terminateOnce();
    // A suspended process cannot handle SIGTERM.
    group.signalAllMembers("SIGCONT");
  }

  for (;;) {
    const rest = Math.min(timeUntil(graceEnd), timeLeft());
    if (rest <= 0) return false;
    if (!group.hasRunningMembers()) return true;
    await sleep(Math.min(rest, POLL_INTERVAL));
  }
}

/** Sends SIGKILL until every process has exited or cannot be killed. */
export async function killGroup(group: Group): Promise<void> {
  const end = deadlineIn(KILL_TIMEOUT);
  do {
    group.signalAllMembers("SIGKILL");
    await sleep(5);
  } while (group.hasRunningMembers() && timeUntil(end) > 0);
}
