/** Signals that end a process unless it listens to them. While holdfast waits for a lock, they end the wait. */
export const TERMINATING: readonly NodeJS.Signals[] = [
  "SIGHUP",
  "SIGINT",
  "SIGQUIT",
  "SIGTERM",
  "SIGUSR1",
  "SIGUSR2",
  "SIGALRM",
];

/**
 * All signals that a process can listen to, but those that report its own faults, its children, its writes (PIPE) and its
 * profiler (PROF).
 */
export const ALL: readonly NodeJS.Signals[] = [
  ...TERMINATING,
  ..."SIGCONT SIGTSTP SIGTTIN SIGTTOU SIGURG SIGXCPU SIGXFSZ SIGVTALRM SIGWINCH SIGIO SIGPWR SIGSYS".split(" "),
  ..."SIGABRT SIGTRAP SIGSTKFLT".split(" "),
] as NodeJS.Signals[];

/** A terminal sends these to each process in its foreground: to COMMAND and to holdfast. */
export const TERMINAL_SIGNALS: ReadonlySet<string> = new Set(
  "SIGINT SIGQUIT SIGTSTP SIGTTIN SIGTTOU SIGWINCH".split(" "),
);
/** Those that stop a process. holdfast does not listen to them if COMMAND is in its group, and stops with COMMAND. */
const STOPPING: ReadonlySet<string> = new Set(["SIGTSTP", "SIGTTIN", "SIGTTOU"]);

/** Why a wait ended: a signal. */
export class Interrupted extends Error {
  readonly signal: NodeJS.Signals;

  constructor(signal: NodeJS.Signals) {
    super(`interrupted by ${signal}`);
    this.signal = signal;
  }
}

function listen(signals: readonly NodeJS.Signals[], listener: (signal: NodeJS.Signals) => void): () => void {
  const listening = signals.filter((signal) => {
    try {
      process.on(signal, listener);
      return true;
    } catch {
      // The platform lacks this signal.
      return false;
    }
  });
  return () => {
    for (const signal of listening) process.off(signal, listener);
  };
}

/** An abort signal that fires with an `Interrupted` when a signal would end this process. */
export function interruption(): { signal: AbortSignal; ignore(): void } {
  const controller = new AbortController();
  const ignore = listen(TERMINATING, (signal) => controller.abort(new Interrupted(signal)));
  return { signal: controller.signal, ignore };
}

/** Listens to every signal, until the returned function is called. `leads`: whether COMMAND has a group of its own. */
export function onEverySignal(leads: boolean, listener: (signal: NodeJS.Signals) => void): () => void {
  return listen(leads ? ALL : ALL.filter((signal) => !STOPPING.has(signal)), listener);
}
