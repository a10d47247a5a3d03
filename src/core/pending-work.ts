/** Work that `close` has to end. */
export interface Work {
  /** After this time `close` can leave it, on the monotonic clock. */
  readonly until: number;
  /** Settles when the work has ended. */
  over(): Promise<unknown>;
  end(): unknown;
  /** Its list, and its neighbours there. */
  list?: PendingWork | undefined;
  before?: Work | undefined;
  after?: Work | undefined;
}

/** How late timers may be, in milliseconds: a process may have been stopped for a while. */
const LATE = 60_000;

/**
 * The work that is under way. A linked list, as a set that is filled and emptied for each lock allocates its table
 * each time.
 */
export class PendingWork {
  size = 0;
  #first: Work | undefined;
  #last: Work | undefined;

  /**
   * Also checks the two entries checked longest ago, and drops expired ones: a Worker's request that ended cannot
   * remove its own.
   */
  add(work: Work, now: number): void {
    for (let looks = Math.min(2, this.size); looks > 0; looks--) {
      const oldest = this.#first as Work;
      this.delete(oldest);
      if (oldest.until >= now - LATE) this.#append(oldest);
    }
    this.#append(work);
  }

  #append(work: Work): void {
    work.list = this;
    work.before = this.#last;
    if (this.#last) this.#last.after = work;
    else this.#first = work;
    this.#last = work;
    this.size++;
  }

  delete(work: Work): void {
    const { list, before, after } = work;
    if (list !== this) return;
    if (before) before.after = after;
    else this.#first = after;
    if (after) after.before = before;
    else this.#last = before;
    work.list = work.before = work.after = undefined;
    this.size--;
  }

  *[Symbol.iterator](): Iterator<Work> {
    for (let work = this.#first; work; work = work.after) yield work;
  }
}
