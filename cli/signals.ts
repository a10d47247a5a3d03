/** Signals that terminate a process by default. While holdfast is waiting for a lock, they abort the wait. */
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
 * Every signal that a process can handle, except those about its own faults, children, writes (PIPE) and profiler
 * (PROF).
 */
const ALL: readonly NodeJS.Signals[] = [
  ...TERMINATING,
  ..."SIGCONT SIGTSTP SIGTTIN SIGTTOU SIGURG SIGXCPU SIGXFSZ SIGVTALRM SIGWINCH SIGIO SIGPWR SIGSYS".split(" "),
  ..."SIGABRT SIGTRAP SIGSTKFLT".split(" "),
] as NodeJS.Signals[];

/** A terminal sends these to every foreground process, so both COMMAND and holdfast receive them. */
export const TERMINAL_SIGNALS: ReadonlySet<string> = new Set(
  "SIGINT SIGQUIT SIGTSTP SIGTTIN SIGTTOU SIGWINCH".split(" "),
);
/**
 * Signals that suspend a process. If COMMAND shares its process group, holdfast leaves them unhandled and is suspended
 * along with it.
 */
const STOPPING: ReadonlySet<string> = new Set(["SIGTSTP", "SIGTTIN", "SIGTTOU"]);

/** The abort reason when a signal interrupts a wait. */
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
      // The platform does not support this signal.
      return false;
    }
  });
  return () => {
    for (const signal of listening) process.off(signal, listener);
  };
}

/** Returns an abort signal that fires with `Interrupted` when the process receives a termination signal. */
export function interruption(): { signal: AbortSignal; ignore(): void } {
  const controller = new AbortController();
  const ignore = listen(TERMINATING, (signal) => controller.abort(new Interrupted(signal)));
  return { signal: controller.signal, ignore };
}

/**
 * Listens for every signal until the returned function is called. `leads` is whether COMMAND has its own process group.
 */
export function onEverySignal(leads: boolean, listener: (signal: NodeJS.Signals) => void): () => void {
  return listen(leads ? ALL : ALL.filter((signal) => !STOPPING.has(signal)), listener);
}
