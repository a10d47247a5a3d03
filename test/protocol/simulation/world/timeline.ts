/** A scheduled event. It is canceled if `run` is unset. */
export interface Happening {
  at: number;
  order: number;
  run: (() => void) | undefined;
}

/** The simulation time in milliseconds, and the queue of scheduled events. */
export class Timeline {
  now = 0;
  happened = 0;
  /** More events than this mean that something is in a busy loop. */
  most: number = Infinity;
  #order = 0;
  /** A binary min-heap, ordered by time and then by insertion. */
  readonly #heap: Happening[] = [];

  after(ms: number, run: () => void): Happening {
    const happening = { at: this.now + Math.max(0, ms), order: this.#order++, run };
    const heap = this.#heap;
    let at = heap.push(happening) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (before(heap[parent] as Happening, happening)) break;
      heap[at] = heap[parent] as Happening;
      at = parent;
    }
    heap[at] = happening;
    return happening;
  }

  /** Runs events until none is left or `until` is reached. Promises settle between one event and the next. */
  async run(until: number): Promise<void> {
    await settled();
    for (;;) {
      const next = this.#heap[0];
      if (!next || next.at > until) break;
      this.#drop();
      if (!next.run) continue;
      if (this.happened++ > this.most) throw new Error(`more than ${this.most} events`);
      this.now = next.at;
      next.run();
      await (this.happened % 8 ? drained() : settled());
    }
  }

  #drop(): void {
    const heap = this.#heap;
    const last = heap.pop() as Happening;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && before(heap[child + 1] as Happening, heap[child] as Happening)) child++;
      if (before(last, heap[child] as Happening)) break;
      heap[at] = heap[child] as Happening;
      at = child;
    }
    heap[at] = last;
  }
}

function before(one: Happening, other: Happening): boolean {
  return one.at < other.at || (one.at === other.at && one.order < other.order);
}

/** Node.js drains the microtask queue before the next tick, which is cheaper than a macrotask. */
function drained(): Promise<void> {
  return new Promise((resolve) => process.nextTick(resolve));
}

/** Node.js reports unhandled rejections only between macrotasks. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
