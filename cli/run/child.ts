import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Lease } from "holdfast";
import { tryRelease } from "../release.ts";
import { onEverySignal, TERMINAL_SIGNALS, TERMINATING_SIGNALS } from "../signals.ts";
import { type Group, groupOf } from "./group.ts";
import { findOwnProcess, inForeground } from "./processes.ts";
import type { Turn } from "./scheduled.ts";
import {
  type Deadline,
  deadlineIn,
  killMargin,
  type TerminationCause,
  terminateGroup,
  timeUntil,
} from "./terminate.ts";
import { startWatchdog, type WatchdogClient } from "./watchdog-client.ts";

/**
 * How often to check the deadline, in milliseconds. Polling is needed because timers do not run while the machine is
 * asleep.
 */
const POLL_INTERVAL = 500;
/** How long the leftovers of a successful command have to exit on their own, in milliseconds. */
const SETTLE_TIME = 250;
/** How long they have while one of them is draining a pipe. It is bounded, because a helper may ignore its input. */
const MAX_DRAIN_TIME = 60_000;
/** How often to check on a leftover that is draining a pipe, in milliseconds. */
const DRAIN_POLL_INTERVAL = 50;

export interface CommandResult {
  code: number | null;
  signal: NodeJS.Signals | null;
  /** The library's reason for the loss, if the lock was lost. */
  lossReason?: string;
  /** Whether the command exited before holdfast detected the loss. */
  isLossDetectedAfterExit?: boolean;
}

/** A command to run under a lease, with callbacks for events on either. */
export interface SupervisorOptions {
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
  interruptListener: { stopListening(): void };
  /** Sets the function to call after each renewal. */
  onRenewed(renewed: () => void): void;
  onLost(reason: string): void;
  /** The lock is released once this resolves. The command has only finished if it exited with 0 while that was held. */
  end?: Turn["end"];
  /** The command has exited, and its remaining processes are about to be terminated. */
  onLeftBehind(status: ExitStatus): void;
  onUnreleased(): void;
  onWatchdogLost(): void;
}

type ExitStatus = Pick<CommandResult, "code" | "signal">;

interface SpawnedCommand {
  exited: Promise<ExitStatus>;
  group: Group;
  watchdog: WatchdogClient;
  /** The deadline that the watchdog was given. */
  deadline: Deadline;
}

/** Runs a command while the lease is held. Resolves when all of its processes have exited. */
export async function runUnderLease(lease: Lease, options: SupervisorOptions): Promise<CommandResult> {
  const { command, grace, ttl, leads, env } = options;
  const reserve = killMargin(ttl);
  const deadline = deadlineIn(lease.remaining());

  // Do everything that can fail before spawning, because a later failure would leave the command running without the
  // lock.
  const caller = leads ? undefined : findOwnProcess();
  const watchdog = startWatchdog(() => options.onWatchdogLost());
  const mark = `HOLDFAST_TOKEN=${lease.token}`;
  const membership = { leads, mark, session: caller?.session ?? 0, group: caller?.group ?? 0 };
  const watched = { ...membership, grace, margin: reserve };
  // Sent before spawning, because this process may be suspended or killed immediately afterwards.
  watchdog.send({ command: watched, deadline });

  const [program = "", ...args] = command;
  const child = spawn(program, args, { stdio: "inherit", detached: leads, env });
  const { pid } = child;
  if (pid === undefined) {
    const [error] = await once(child, "error");
    watchdog.send({ over: true });
    options.interruptListener.stopListening();
    throw error;
  }

  const exited = new Promise<ExitStatus>((resolve) => {
    child.once("exit", (code, signal) => resolve({ code, signal }));
  });
  const group = groupOf({ ...membership, pid });
  watchdog.send({ command: { ...watched, pid } });

  return new Supervisor(lease, options, { exited, group, watchdog, deadline }).run();
}

/** Forwards signals to a running command, terminates it if the lock is lost, and releases the lock afterwards. */
class Supervisor {
  readonly #lease: Lease;
  readonly #options: SupervisorOptions;
  readonly #exited: Promise<ExitStatus>;
  readonly #group: Group;
  readonly #watchdog: WatchdogClient;
  /** When the lease expires. */
  #deadline: Deadline;
  #deadlineTimer: NodeJS.Timeout | undefined;
  #hasExited = false;
  /** Whether a leftover is still working through the command's output, which counts as part of the command. */
  #isDraining = false;
  /** The signal that has cut that work short. */
  #drainInterruption: NodeJS.Signals | undefined;
  /** Why the lock was lost, and whether the command had already exited by then. */
  #loss: { reason: string; isDetectedAfterExit: boolean } | undefined;
  /** Set once termination has begun. Resolves to whether all of the command's processes are gone. */
  #termination: Promise<boolean> | undefined;

  constructor(lease: Lease, options: SupervisorOptions, { exited, group, watchdog, deadline }: SpawnedCommand) {
    this.#lease = lease;
    this.#options = options;
    this.#exited = exited;
    this.#group = group;
    this.#watchdog = watchdog;
    this.#deadline = deadline;
  }

  async run(): Promise<CommandResult> {
    const stopWatchingLease = this.#watchLease();
    const stopForwarding = this.#forwardSignals();
    const stopWatchingMembers = this.#group.watchMembers();

    try {
      let status = await this.#exited;
      this.#checkDeadline();
      this.#hasExited = true;
      const wasHeldAtExit = !this.#loss && this.#lease.held;

      if (status.code === 0) await this.#waitForLeftovers();
      if (this.#drainInterruption) status = { code: null, signal: this.#drainInterruption };
      const wasLostDuringWork = this.#loss?.isDetectedAfterExit === false;

      // Leftover processes must not keep running without the lock. If a signal has killed a script, the job that it
      // started is among them, and so only has the grace period to shut down.
      if (!this.#termination && this.#group.hasRunningMembers()) this.#options.onLeftBehind(status);
      let areAllGone = true;
      if (this.#termination || this.#group.hasRunningMembers()) areAllGone = await this.#terminate("exited");

      if (wasHeldAtExit && !wasLostDuringWork) return await this.#releaseHeld(status);
      if (areAllGone) await this.#releaseLost();
      return {
        ...status,
        lossReason: this.#loss?.reason ?? "expired",
        isLossDetectedAfterExit: this.#loss?.isDetectedAfterExit ?? true,
      };
    } finally {
      stopWatchingLease();
      stopForwarding();
      stopWatchingMembers();
      this.#watchdog.send({ over: true });
    }
  }

  get #isWorking(): boolean {
    return !this.#hasExited || this.#isDraining;
  }

  /**
   * Waits briefly for processes that end with the command, and longer for one that is draining a pipe, because a shell
   * does not wait for the `xz` of `tee >(xz > backup.xz)`.
   */
  async #waitForLeftovers(): Promise<void> {
    const { grace } = this.#options;
    const drainEnd = deadlineIn(MAX_DRAIN_TIME);
    let settleEnd = deadlineIn(Math.min(SETTLE_TIME, grace));

    while (!this.#loss && !this.#drainInterruption && this.#group.hasRunningMembers()) {
      this.#isDraining = timeUntil(drainEnd) > 0 && this.#group.hasDrainingMembers();
      if (this.#isDraining) {
        this.#checkDeadline();
        await sleep(DRAIN_POLL_INTERVAL);
        // One stage of a pipeline may close its input a moment before the next one's input ends.
        settleEnd = deadlineIn(SETTLE_TIME);
        continue;
      }

      if (Math.min(timeUntil(settleEnd), this.#timeUntilKill() - grace) <= 0) break;
      await sleep(10);
    }
    this.#isDraining = false;
  }

  /** Watches for the loss of the lock until the returned function is called. */
  #watchLease(): () => void {
    this.#options.onRenewed(() => this.#onRenewed());

    const { signal } = this.#lease;
    const onAbort = () => {
      // Recording a failed run also aborts the signal, but without a loss.
      const { reason } = signal.reason as { reason?: string };
      if (reason) this.#onLost(reason);
    };
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) onAbort();
    this.#checkDeadline();

    return () => {
      clearTimeout(this.#deadlineTimer);
      signal.removeEventListener("abort", onAbort);
    };
  }

  /** Takes over from the listener of the wait, and forwards signals until the returned function is called. */
  #forwardSignals(): () => void {
    const { leads, interruptListener } = this.#options;
    const stopForwarding = onEverySignal(leads, (received) => {
      if (this.#isDraining && TERMINATING_SIGNALS.includes(received)) this.#drainInterruption ??= received;

      // A command that shares our foreground process group already gets the terminal's signals.
      const isFromTerminal = !leads && TERMINAL_SIGNALS.has(received) && inForeground();
      // The sender is unknown, so a `kill -INT` is not forwarded there either, unless the command has its own group.
      if (isFromTerminal) this.#group.signalIfInOwnGroup(received);
      else this.#group.signalProcessGroup(received);

      // This process may have been suspended for a long time.
      this.#checkDeadline();
    });

    interruptListener.stopListening();
    return stopForwarding;
  }

  #onRenewed(): void {
    // A renewal only counts if it arrives before the grace period should have begun.
    this.#checkDeadline();
    if (this.#loss || !this.#lease.held) return;

    this.#deadline = deadlineIn(this.#lease.remaining());
    this.#watchdog.send({ deadline: this.#deadline });
    this.#checkDeadline();
  }

  /**
   * Declares the lock lost early enough for the grace period to end before the deadline. This is irreversible, because
   * the watchdog may already be terminating the command.
   */
  #checkDeadline(): void {
    clearTimeout(this.#deadlineTimer);
    if (this.#loss || !this.#isWorking) return;

    const timeUntilGrace = this.#timeUntilKill() - this.#options.grace;
    if (timeUntilGrace <= 0) this.#onLost("expired");
    else this.#deadlineTimer = setTimeout(() => this.#checkDeadline(), Math.min(timeUntilGrace, POLL_INTERVAL));
  }

  #timeUntilKill(): number {
    return timeUntil(this.#deadline) - killMargin(this.#options.ttl);
  }

  #onLost(reason: string): void {
    if (this.#loss) return;
    this.#loss = { reason, isDetectedAfterExit: !this.#isWorking };
    if (!this.#isWorking) return;

    this.#options.onLost(reason);
    void this.#terminate("lost");
  }

  #terminate(cause: TerminationCause): Promise<boolean> {
    this.#watchdog.send({ ending: true });
    this.#termination ??= terminateGroup(this.#group, this.#options.grace, () => this.#timeUntilKill(), cause);
    return this.#termination;
  }

  /** The lease was held according to the local clock, but the backend may disagree. */
  async #releaseHeld(status: ExitStatus): Promise<CommandResult> {
    const { timeout, end } = this.#options;
    const wasHeld = await tryRelease(this.#lease, timeout, () => end?.(status.code === 0 ? "finished" : "failed"));
    if (wasHeld === undefined) this.#options.onUnreleased();
    if (wasHeld === false) {
      return { ...status, lossReason: this.#loss?.reason ?? "deleted", isLossDetectedAfterExit: true };
    }
    return status;
  }

  /** The lock no longer protects anything, so this releases it, unless it has already expired. */
  async #releaseLost(): Promise<void> {
    const timeLeft = timeUntil(this.#deadline);
    if (timeLeft <= 0) return;

    const { timeout, end } = this.#options;
    const wasHeld = await tryRelease(this.#lease, Math.min(timeout, timeLeft), () => end?.("failed"));
    if (wasHeld === undefined) this.#options.onUnreleased();
  }
}
