import type { ChildProcess } from "node:child_process";
import type { Call } from "./worker.ts";

/** The resource that one lock protects. It accepts every write, as a resource without fencing does. */
export class Counter {
  readonly lock: string;
  value = 0;
  /** The number of completed holds, which is what `value` should be. */
  holds = 0;
  /** How often a process read the counter while another one was between its read and its write. */
  overlaps = 0;
  /** In milliseconds. */
  longestHold = 0;
  /** When each hold began. */
  readonly starts: number[] = [];
  readonly #workers: ChildProcess[];
  readonly #holders = new Map<ChildProcess, number>();
  readonly #idle = new Set<ChildProcess>();
  readonly #cyclesLeft = new Map<ChildProcess, number>();
  #delaysNext = false;
  #resume: (() => void) | undefined;

  constructor(lock: string, workers: ChildProcess[]) {
    this.lock = lock;
    this.#workers = workers;
    for (const worker of workers) worker.on("message", (call: Call) => call.lock === lock && this.#serve(worker, call));
  }

  get isIdle(): boolean {
    return this.#idle.size === this.#workers.length;
  }

  get hasSlowHolder(): boolean {
    return !!this.#resume;
  }

  /** Has every worker increment the counter `cycles` times. The first holder gets no response until `resume()`. */
  start(cycles: number): void {
    this.#delaysNext = true;
    for (const worker of this.#workers) {
      this.#cyclesLeft.set(worker, cycles);
      this.#next(worker);
    }
  }

  /** Delays no further holder. One that is already delayed stays so. */
  stopDelaying(): void {
    this.#delaysNext = false;
  }

  resume(): void {
    this.#resume?.();
    this.#resume = undefined;
  }

  #next(worker: ChildProcess): void {
    const left = this.#cyclesLeft.get(worker);
    if (!left) return void this.#idle.add(worker);
    this.#idle.delete(worker);
    this.#cyclesLeft.set(worker, left - 1);
    this.#respond(worker);
  }

  #serve(worker: ChildProcess, { action, value }: Call): void {
    if (action === "idle") this.#next(worker);
    else if (action === "read") this.#read(worker);
    else this.#write(worker, value as number);
  }

  #read(worker: ChildProcess): void {
    const { value } = this;
    if (this.#holders.size) this.overlaps++;
    this.#holders.set(worker, performance.now());
    this.starts.push(performance.now());
    if (this.#delaysNext) this.#resume = () => this.#respond(worker, value);
    else this.#respond(worker, value);
    this.#delaysNext = false;
  }

  #write(worker: ChildProcess, value: number): void {
    this.value = value;
    this.holds++;
    this.longestHold = Math.max(this.longestHold, performance.now() - (this.#holders.get(worker) as number));
    this.#holders.delete(worker);
    this.#respond(worker);
    // A second holder has finished, so the slow one has nothing left to wait for.
    this.resume();
  }

  #respond(worker: ChildProcess, value?: number): void {
    // A worker that has crashed is reported by the experiment.
    worker.send({ lock: this.lock, value }, () => {});
  }
}
