import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Lease } from "holdfast";
import { tryRelease } from "../release.ts";
import { onEverySignal, TERMINAL_SIGNALS } from "../signals.ts";
import { groupOf } from "./group.ts";
import { inForeground, ownSession } from "./processes.ts";
import { deadlineIn, endGroup, margin, until } from "./terminate.ts";
import { startWatchdog } from "./watchdog-client.ts";

/**
 * How often to check the deadline, in milliseconds. Polling is needed because timers do not run while the machine is
 * asleep.
 */
const POLL_INTERVAL = 500;

/** How the command exited. */
export interface Ended {
  code: number | null;
  signal: NodeJS.Signals | null;
  /** The library's reason for the loss, if the lock was lost. */
  lost?: string;
  /** Whether the command exited before holdfast detected the loss. */
  late?: boolean;
}

/** A command to run under a lease, with callbacks for events on either. */
export interface Work {
  command: readonly string[];
  /** Milliseconds between SIGTERM and SIGKILL. */
  grace: number;
  /** The TTL that the lease is renewed with. */
  ttl: number;
  /** The timeout for the final release, in milliseconds. */
  timeout: number;
  /** Whether the command gets its own session and process group. */
  leads: boolean;
  env: NodeJS.ProcessEnv;
  /** The signal listener that was installed while waiting for the lock. */
  interrupted: { ignore(): void };
  /** Sets the function to call after each renewal. */
  onRenewed(renewed: () => void): void;
  onLost(reason: string): void;
  onLeftBehind(): void;
  /** The lock could not be released. */
  onUnreleased(): void;
  onWatchdogLost(): void;
}

/** Runs a command while the lease is held. Resolves when all of its processes have exited. */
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

  // Do everything that can fail before spawning, because a later failure would leave the command running without the
  // lock.
  const session = leads ? 0 : ownSession();
  const watchdog = startWatchdog(() => work.onWatchdogLost());
  const mark = `HOLDFAST_TOKEN=${lease.token}`;
  const watched = { leads, mark, session, grace, margin: reserve };
  // Sent before spawning, because this process may be suspended or killed immediately afterwards.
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
  /**
   * Declares the lock lost early enough for the grace period to end before the deadline. This is irreversible, because
   * the watchdog may already be terminating the command.
   */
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
    // This process may have been suspended for a long time.
    watch();
  });
  // From here on, signals are forwarded to the command.
  work.interrupted.ignore();
  try {
    const [code, by] = await ended;
    watch();
    exited = true;
    const inTime = lost === undefined && lease.held;
    // Leftover processes must not keep running without the lock.
    if (!ending && group.left()) work.onLeftBehind();
    const gone = ending || group.left() ? await end() : true;
    if (!inTime) {
      // The lock no longer protects anything, so release it, unless it has already expired.
      const rest = until(deadline);
      if (gone && rest > 0 && (await tryRelease(lease, Math.min(work.timeout, rest))) === undefined) {
        work.onUnreleased();
      }
      return { code, signal: by, lost: lost ?? "expired", late: !reported };
    }
    // The lease was held according to the local clock, but Redis may disagree.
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
