/** Signals that terminate a process by default. While holdfast is waiting for a lock, they abort the wait. */
export const TERMINATING_SIGNALS: readonly NodeJS.Signals[] = [
  "SIGHUP",
  "SIGINT",
  "SIGQUIT",
  "SIGTERM",
  "SIGUSR1",
  "SIGUSR2",
  "SIGALRM",
];

/**
 * How long to wait for the backend after a termination signal, in milliseconds. This has to be enough for a distant
 * server, because npm forwards Ctrl-C, so that a single one can arrive twice.
 */
export const INTERRUPTED_TIMEOUT = 1000;

/**
 * Every signal that a process can handle, except those about its own faults, children, writes (PIPE) and profiler
 * (PROF).
 */
const HANDLED_SIGNALS: readonly NodeJS.Signals[] = [
  ...TERMINATING_SIGNALS,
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
const SUSPENDING_SIGNALS: ReadonlySet<string> = new Set(["SIGTSTP", "SIGTTIN", "SIGTTOU"]);

/** The abort reason when a signal interrupts a wait. */
export class InterruptedError extends Error {
  readonly signal: NodeJS.Signals;

  constructor(signal: NodeJS.Signals) {
    super(`interrupted by ${signal}`);
    this.signal = signal;
  }
}

function listenForSignals(signals: readonly NodeJS.Signals[], listener: (signal: NodeJS.Signals) => void): () => void {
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

export interface InterruptListener {
  /** Fires with `InterruptedError` when the process receives a termination signal. */
  signal: AbortSignal;
  stopListening(): void;
}

export function listenForInterrupt(): InterruptListener {
  const controller = new AbortController();
  const stopListening = listenForSignals(TERMINATING_SIGNALS, (signal) =>
    controller.abort(new InterruptedError(signal)),
  );
  return { signal: controller.signal, stopListening };
}

/**
 * Listens for every signal until the returned function is called. `hasOwnGroup` is whether COMMAND has its own process
 * group.
 */
export function onEverySignal(hasOwnGroup: boolean, listener: (signal: NodeJS.Signals) => void): () => void {
  return listenForSignals(
    hasOwnGroup ? HANDLED_SIGNALS : HANDLED_SIGNALS.filter((signal) => !SUSPENDING_SIGNALS.has(signal)),
    listener,
  );
}
