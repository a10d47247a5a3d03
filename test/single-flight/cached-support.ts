import { onTestFinished } from "vitest";
import { type MemoryTransport, memory } from "../../adapters/memory.ts";
import { createLocks, type LockEvent, type Locks, type LocksOptions } from "../../src/index.ts";
import type { VirtualClock } from "../../src/testing/virtual-clock.ts";
import { captureDefaultLog } from "../support/virtual/default-log.ts";
import { sleep } from "../support/virtual/faults-and-timing.ts";
import { type Treatment, type Wire, wire } from "../support/virtual/wire.ts";

/** The captured log only has the lines about such names. */
export const NAME = "logged:rates";
export const KEEP_AND_STALE = { keep: "1m", stale: "1h" } as const;
export const WRONG_PASSWORD: Treatment = {
  refuses: Object.assign(new Error("WRONGPASS invalid username-password pair"), { name: "ReplyError" }),
};

export interface Process {
  locks: Locks;
  network: Wire;
}

export interface Answer {
  value?: unknown;
  error?: unknown;
  /** How long the call took, in milliseconds. */
  ms: number;
}

/** A backend with processes that have `onEvent`, and a source that counts its calls. */
export class CacheScene {
  readonly clock: VirtualClock;
  readonly lines: string[];
  readonly events: LockEvent[] = [];
  readonly store: MemoryTransport;
  sourceCalls = 0;

  constructor() {
    ({ clock: this.clock, lines: this.lines } = captureDefaultLog());
    this.store = memory({ clock: this.clock, wakeups: false });
  }

  /** Without `sharesProcess`, this is like one request at the edge. */
  open({ sharesProcess = false, ...options }: LocksOptions & { sharesProcess?: boolean } = {}): Process {
    const network = Object.assign(wire(this.store, this.clock), { sharesProcess });
    const onEvent = (event: LockEvent) => void this.events.push(event);
    const locks = createLocks(network, { clock: this.clock, onEvent, ...options });
    onTestFinished(() => this.clock.runUntilSettled(locks.close()));
    return { locks, network };
  }

  /** Returns a callback that takes `ms`, and then throws `outcome` if that is an `Error`, or else returns it. */
  source<T>(ms: number, outcome: T): () => Promise<T> {
    return async () => {
      this.sourceCalls++;
      if (ms === Infinity) return new Promise(() => {});

      await sleep(this.clock, ms);
      if (outcome instanceof Error) throw outcome;
      return outcome;
    };
  }

  /** Never rejects. */
  async watch(call: Promise<unknown>): Promise<Answer> {
    const began = this.clock.monotonic();
    const ending = await call.then(
      (value) => ({ value }),
      (error) => ({ error }),
    );
    return { ...ending, ms: this.clock.monotonic() - began };
  }

  settle<T>(call: Promise<T>): Promise<T> {
    return this.clock.runUntilSettled(call);
  }

  /** Starts a call every `gap` milliseconds, and resolves to their answers. */
  async callSteadily(count: number, gap: number, call: (index: number) => Promise<unknown>): Promise<Answer[]> {
    const answers: Promise<Answer>[] = [];
    for (let index = 0; index < count; index++) {
      answers.push(this.watch(call(index)));
      if (gap > 0) await this.clock.advance(gap);
    }
    return this.settle(Promise.all(answers));
  }
}

export const valuesOf = (answers: Answer[]): unknown[] => answers.map(({ value }) => value);
export const errorsOf = (answers: Answer[]): unknown[] => answers.flatMap(({ error }) => error ?? []);
export const longestOf = (answers: Answer[]): number => Math.max(...answers.map(({ ms }) => ms));
