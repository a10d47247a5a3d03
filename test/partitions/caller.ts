// Makes a client's calls, and records everything that holdfast tells it.
import { setTimeout as sleep } from "node:timers/promises";
import type { Lease, LockLostError, Locks, SharedLease } from "../../src/index.ts";
import { singleFlight } from "../../src/single-flight.ts";
import type { CallError, CallEvent, CallOptions, Target } from "./checker/events.ts";
import type { Choices } from "./choices.ts";
import { now, type Recorder } from "./journal.ts";
import type { Request } from "./messages.ts";

/** All in milliseconds. */
const WAITS = [0, 3000, 8000, 20_000];
const SAMPLE_INTERVAL = 100;
/** A deadline that has moved by less than this is the same one, read at another time. */
const MIN_EXTENSION = 200;
const MAX_WORK_AFTER_LOSS = 1500;

type Description = Omit<Extract<CallEvent, { type: "call" }>, "type" | "id">;

/** What a call does while it holds its lock. */
type Work = (lease: Lease, id: string) => Promise<void>;

const namesOf = ({ name, names = [name] }: Lease | SharedLease): string[] => [...names];

const nameOrNames = (names: string[]): string | string[] => (names.length > 1 ? names : (names[0] as string));

export interface CallerOptions {
  processName: string;
  locks: Locks;
  choices: Choices;
  record: Recorder;
  /** Sends a request to the fenced store. */
  ask<Response>(request: Request): Promise<Response>;
}

export class Caller {
  readonly record: Recorder;
  readonly #options: CallerOptions;
  #callCount = 0;

  constructor(options: CallerOptions) {
    this.record = options.record;
    this.#options = options;
  }

  /** Holds a lock for `ms`. */
  hold(names: string[], ms: number, more: CallOptions = {}): Promise<void> {
    const options = { wait: this.#options.choices.pick(WAITS), ...more };
    return this.holdDuring(names, options, (lease, id) => this.#increment(id, lease, ms));
  }

  /** Holds a lock while `work` runs, through either `request` or `acquire`. */
  holdDuring(names: string[], options: CallOptions, work: Work): Promise<void> {
    const { locks, choices } = this.#options;

    if (choices.chance(1 / 2)) return this.request(names, options, work);
    return this.#call({ operation: "acquire", names, options }, async (id) => {
      const lease = await locks.acquire(nameOrNames(names), { ...options, owner: id });
      await this.#observe(id, lease, () => work(lease as Lease, id));
      return lease.release();
    });
  }

  request(names: string[], options: CallOptions, work: Work): Promise<void> {
    return this.#call({ operation: "request", names, options }, (id) =>
      this.#options.locks.request(nameOrNames(names), { ...options, owner: id }, (lease) =>
        this.#observe(id, lease, () => work(lease as Lease, id)),
      ),
    );
  }

  /** Makes a single-flight call whose computation takes `ms`, and whose result is the ID of the call that computes. */
  compute(name: string, ms: number, { fresh }: { fresh: boolean }): Promise<void> {
    const options = { wait: 8000, keep: 3000, fresh };
    return this.#call({ operation: "flight", names: [name], options }, (id) =>
      singleFlight(this.#options.locks, name, { ...options, owner: id }, async (lease) => {
        await this.#observe(id, lease, () => this.#increment(id, lease, ms));
        return id;
      }),
    );
  }

  /** Records a call of `lead`, which `join` makes. */
  campaign(name: string, join: (locks: Locks) => Promise<void>): Promise<void> {
    return this.#call({ operation: "lead", names: [name], options: {} }, () => join(this.#options.locks));
  }

  /** Records a term as leader, which the process has waited for `since` then. It increments the counter around `work`. */
  serveTerm(lease: Lease, since: number, work: () => Promise<void>): Promise<void> {
    return this.#call({ operation: "term", names: [lease.name], options: {}, since }, (id) =>
      this.#observe(id, lease, () => this.#incrementAround(id, lease, work)),
    );
  }

  query(name: string): Promise<void> {
    const { locks } = this.#options;
    return this.#call(
      { operation: "query", names: [name], options: {} },
      async () => (await locks.query(name)).holders,
    );
  }

  /** Force-releases the last holder that the store has seen, which may have released the lock by now. */
  async forceOut(name: string, by: Target["by"]): Promise<void> {
    const { id, fence } = await this.#options.ask<{ id?: string; fence: number }>({ type: "last-holder", name });
    if (id) await this.forceRelease(name, { id, fence }, by);
  }

  /** Resolves to whether holdfast said that it has removed this holder. */
  async forceRelease(name: string, { id, fence }: { id: string; fence: number }, by: Target["by"]): Promise<boolean> {
    const condition = by === "owner" ? { owner: id } : { fence };

    let isRemoved = false;
    await this.#call({ operation: "force", names: [name], options: {}, target: { id, by } }, async () => {
      isRemoved = await this.#options.locks.forceRelease(name, condition);
      return isRemoved;
    });
    return isRemoved;
  }

  /** Says that these locks, or this part of the workload, work again. */
  reportProgress(names: string[]): Promise<void> {
    return this.#options.ask({ type: "progress", names });
  }

  async #call(description: Description, run: (id: string) => Promise<unknown>): Promise<void> {
    const { processName, record } = this.#options;
    const id = `${processName}-${++this.#callCount}`;

    record({ type: "call", id, ...description });
    try {
      record({ type: "return", id, value: await run(id) });
    } catch (error) {
      const { code = "UNEXPECTED", message, holder } = error as Partial<CallError> & Error;
      record({ type: "return", id, error: { code, message, holder } });
    }
  }

  /** Records what the lease says while `work` runs. */
  async #observe(id: string, lease: Lease | SharedLease, work: () => Promise<void>): Promise<void> {
    const { fence, signal } = lease;
    this.record({ type: "grant", id, fence });
    signal.addEventListener("abort", () =>
      this.record({ type: "lost", id, reason: (signal.reason as LockLostError).reason ?? "stepped down" }),
    );
    const stopSampling = this.#sampleDeadline(id, lease);

    await work();

    stopSampling();
    this.record({ type: "done", id, isHeld: lease.held });
  }

  /** Increments the counter of each name. It writes even after the lease is lost, as a stalled process would. */
  #increment(id: string, lease: Lease | SharedLease, ms: number): Promise<void> {
    const { choices } = this.#options;
    const { signal } = lease;
    return this.#incrementAround(id, lease, () =>
      sleep(ms, undefined, { signal }).catch(() => sleep(choices.between(0, MAX_WORK_AFTER_LOSS))),
    );
  }

  async #incrementAround(id: string, lease: Lease | SharedLease, work: () => Promise<void>): Promise<void> {
    const { ask } = this.#options;
    const access = { id, fence: lease.fence, names: namesOf(lease) };

    const counts = await ask<number[]>({ type: "read", access });
    await work();
    if (lease.mode === "exclusive") await ask({ type: "increment", access, counts });
  }

  /** Records each new deadline of the lease, until the returned function is called. */
  #sampleDeadline(id: string, lease: Lease | SharedLease): () => void {
    let until = 0;

    const sample = (): void => {
      // The clock is read first, so that a pause between the two readings cannot lengthen the lease.
      const sampledAt = now();
      const remaining = lease.remaining();
      if (remaining === 0) return;
      if (sampledAt + remaining < until + MIN_EXTENSION) return;

      until = sampledAt + remaining;
      this.record({ type: "valid", id, until });
      void this.reportProgress(namesOf(lease));
    };

    sample();
    const timer = setInterval(sample, SAMPLE_INTERVAL);
    return () => clearInterval(timer);
  }
}
