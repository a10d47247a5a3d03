import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Lease } from "holdfast";
import { tryRelease } from "../release.ts";
import { onEverySignal, TERMINAL_SIGNALS } from "../signals.ts";
import { groupOf } from "./group.ts";
import { inForeground, ownSession } from "./processes.ts";
import { deadlineIn, endGroup, margin, until } from "./terminate.ts";
import { startWatchdog } from "./watchdog-client.ts";

/** How often to compare the clocks with the deadline, in milliseconds: timers do not run while the machine sleeps. */
const POLL_INTERVAL = 500;

/** How a command ended. */
export interface Ended {
  code: number | null;
  signal: NodeJS.Signals | null;
  /** Why the lock was lost, as a reason of the library's. */
  lost?: string;
  /** Whether the command ended before holdfast learned of the loss. */
  late?: boolean;
}

/** A command to run under a lease, and what to do when something happens to either. */
export interface Work {
  command: readonly string[];
  /** Milliseconds between TERM and KILL. */
  grace: number;
  /** The ttl that the lease is renewed with. */
  ttl: number;
  /** How long the release may take afterwards, in milliseconds. */
  timeout: number;
  /** Whether the command gets a session and a group of its own. */
  leads: boolean;
  env: NodeJS.ProcessEnv;
  /** The listener for signals during the wait for the lock. */
  interrupted: { ignore(): void };
  /** Sets the function to call after each renewal. */
  onRenewed(renewed: () => void): void;
  onLost(reason: string): void;
  onLeftBehind(): void;
  /** The lock could not be released. */
  onUnreleased(): void;
  onWatchdogLost(): void;
}

/** Runs a command while the lease is held. Resolves once none of its processes is left. */
export async function runUnder(lease: Lease, work: Work): Promise<Ended> {
  const { command, grace, ttl, leads, env } = work;
  const reserve = margin(ttl);
  let deadline = deadlineIn(lease.remaining());
  let lost: string | undefined;
  let ending: Promise<boolean> | undefined;
  let timer: NodeJS.Timeout | undefined;
  let exited = false;
  /** Whether `onLost` was called. */
  let reported = false;

  // Steps that can fail come before the start: after a failure the command would run on without the lock.
  const session = leads ? 0 : ownSession();
  const watchdog = startWatchdog(() => work.onWatchdogLost());
  const mark = `HOLDFAST_TOKEN=${lease.token}`;
  const watched = { leads, mark, session, grace, margin: reserve };
  // Before the start, as this process may be stopped or killed right after it.
  watchdog.send({ command: watched, deadline });
  const [program = "", ...args] = command;
  const child = spawn(program, args, { stdio: "inherit", detached: leads, env });
  const { pid } = child;
  if (pid === undefined) {
    const [error] = await once(child, "error");
    watchdog.send({ over: true });
    work.interrupted.ignore();
    throw error;
  }
  const ended = new Promise<[number | null, NodeJS.Signals | null]>((resolve) => {
    child.once("exit", (code, by) => resolve([code, by]));
  });
  const group = groupOf({ pid, leads, mark, session });
  watchdog.send({ command: { ...watched, pid } });

  const left = () => until(deadline) - reserve;
  function end(): Promise<boolean> {
    watchdog.send({ ending: true });
    ending ??= endGroup(group, grace, left);
    return ending;
  }
  function lose(reason: string): void {
    if (lost !== undefined) return;
    lost = reason;
    if (exited) return;
    reported = true;
    work.onLost(reason);
    void end();
  }
  /** So early that the grace is over before the deadline. From then on the guardian may have begun, so there is no way back. */
  function watch(): void {
    clearTimeout(timer);
    if (lost !== undefined || exited) return;
    const rest = left() - grace;
    if (rest <= 0) lose("expired");
    else timer = setTimeout(watch, Math.min(rest, POLL_INTERVAL));
  }
  work.onRenewed(() => {
    watch();
    if (lost !== undefined || !lease.held) return;
    deadline = deadlineIn(lease.remaining());
    watchdog.send({ deadline });
    watch();
  });
  const { signal } = lease;
  const onAbort = () => lose((signal.reason as { reason?: string }).reason ?? "expired");
  signal.addEventListener("abort", onAbort);
  if (signal.aborted) onAbort();
  watch();

  const stopListening = onEverySignal(leads, (received) => {
    if (leads || !TERMINAL_SIGNALS.has(received) || !inForeground()) group.pass(received);
    // This process may have been stopped for a long time.
    watch();
  });
  // From here on signals are passed on to the command.
  work.interrupted.ignore();
  try {
    const [code, by] = await ended;
    watch();
    exited = true;
    const inTime = lost === undefined && lease.held;
    // No process that the command left behind may go on without the lock.
    if (!ending && group.left()) work.onLeftBehind();
    const gone = ending || group.left() ? await end() : true;
    if (!inTime) {
      // The lock no longer protects anything, so release it. After the deadline it has expired.
      const rest = until(deadline);
      if (gone && rest > 0 && (await tryRelease(lease, Math.min(work.timeout, rest))) === undefined)
        work.onUnreleased();
      return { code, signal: by, lost: lost ?? "expired", late: !reported };
    }
    // The lease was held by this process' clock. Redis may know better.
    const held = await tryRelease(lease, work.timeout);
    if (held === undefined) work.onUnreleased();
    return held === false ? { code, signal: by, lost: lost ?? "deleted", late: true } : { code, signal: by };
  } finally {
    clearTimeout(timer);
    stopListening();
    signal.removeEventListener("abort", onAbort);
    watchdog.send({ over: true });
  }
}
