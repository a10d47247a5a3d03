/** The resource that the lock protects: a counter that holders read and then write back incremented. */
export class Resource {
  value = 0;
  /** Lost updates: writes that were accepted even though another write happened after their read. */
  lost = 0;
  /** Writes that were accepted with a smaller fencing token than one seen before. */
  stale = 0;
  #fence = 0;
  readonly #guarded: boolean;

  /** @param guarded Whether it rejects fencing tokens smaller than one that it has seen. */
  constructor(guarded: boolean) {
    this.#guarded = guarded;
  }

  /**
   * Checks a fencing token. Reads present it too, because otherwise a stale holder could write after the next holder
   * has read, and the next holder would overwrite that update.
   */
  #passes(fence: number): boolean {
    if (fence < this.#fence && this.#guarded) return false;
    this.#fence = Math.max(this.#fence, fence);
    return true;
  }

  read(fence: number): number | undefined {
    return this.#passes(fence) ? this.value : undefined;
  }

  write(fence: number, value: number): boolean {
    if (fence < this.#fence && !this.#guarded) this.stale++;
    if (!this.#passes(fence)) return false;
    if (value !== this.value + 1) this.lost++;
    this.value = value;
    return true;
  }
}
