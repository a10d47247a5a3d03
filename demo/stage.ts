import type { Pace } from "./contender.ts";
import type { Report } from "./events.ts";

/** Where the contenders run. */
export interface Stage {
  /** "Each worker is a process that uses Redis at localhost:6379." */
  readonly description: string;
  readonly pace: Pace;
  /** How the narration describes `kill`, `stop` and `wake`. */
  readonly words: { killed: string; stopped: string; woken: string };
  /** Resolves when every contender is ready for `go`. */
  prepare(name: string, owners: string[], report: Report): Promise<Contender[]>;
  /** Stops the remaining contenders and removes the resource. */
  close(): Promise<void>;
}

export interface Contender {
  readonly owner: string;
  /** Settles when the contender has finished its job or was killed. */
  go(): Promise<void>;
  /** Simulates a crash, without any cleanup. */
  kill(): void;
  /** Pauses the contender, without its knowledge, until `wake` is called. */
  stop(): void;
  wake(): void;
}
