/**
 * A model of the specification's algorithms, run on a single lock task queue. It tracks the state of every agent's
 * requests. See "Algorithms" in https://w3c.github.io/web-locks/.
 */
export interface Requested {
  id: number;
  agent: number;
  name: string;
  mode: LockMode;
  ifAvailable: boolean;
  steal: boolean;
}

/** The state `"null"` means that the callback was called with `null`. */
export type State = "waits" | "holds" | "null" | "released" | "AbortError";

export class LockTaskQueue {
  readonly states: State[] = [];
  /** The held lock set. */
  held: Requested[] = [];
  /** The lock request queues of all names, combined into one list. */
  pending: Requested[] = [];

  #isGrantable({ name, mode }: Requested): boolean {
    return !this.held.some((lock) => lock.name === name && (mode === "exclusive" || lock.mode === "exclusive"));
  }

  request(asked: Requested): void {
    const { id, name, ifAvailable, steal } = asked;
    const isFirst = !this.pending.some((other) => other.name === name);
    this.states[id] = "waits";
    if (steal) {
      for (const lock of this.held.filter((each) => each.name === name)) this.states[lock.id] = "AbortError";
      this.held = this.held.filter((lock) => lock.name !== name);
      this.pending.unshift(asked);
    } else if (ifAvailable && !(isFirst && this.#isGrantable(asked))) {
      this.states[id] = "null";
      return;
    } else this.pending.push(asked);
    this.#process(name);
  }

  /** Called when the promise returned by the request's callback settles. */
  settle(id: number): void {
    const lock = this.held.find((each) => each.id === id);
    if (!lock) return;
    this.states[id] = "released";
    this.held = this.held.filter((each) => each !== lock);
    this.#process(lock.name);
  }

  /** Called when the request's signal is aborted. */
  abort(id: number): void {
    const request = this.pending.find((each) => each.id === id);
    if (!request) return;
    this.states[id] = "AbortError";
    this.pending = this.pending.filter((each) => each !== request);
    this.#process(request.name);
  }

  #process(name: string): void {
    for (const request of this.pending.filter((each) => each.name === name)) {
      if (!this.#isGrantable(request)) return;
      this.pending = this.pending.filter((each) => each !== request);
      this.held.push(request);
      this.states[request.id] = "holds";
    }
  }
}
