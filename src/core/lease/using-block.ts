import type { Dispose } from "../disposable.ts";

/**
 * The block of an `await using` declaration, which we only know by the disposal that it has read from its lease. A block
 * that can never end, such as an abandoned generator, is garbage collected together with that function.
 */
export class UsingBlock {
  #disposal: { deref(): Dispose | undefined };
  #isWeak = false;

  constructor(dispose: Dispose) {
    this.#disposal = { deref: () => dispose };
  }

  /** Returns `undefined` once the block has been collected. */
  getDisposal(): Dispose | undefined {
    return this.#disposal.deref();
  }

  /**
   * Lets the block be collected. This waits for the first renewal, because a `WeakRef` keeps its target until the event
   * loop turns, so a loop that only awaits would keep every lease. Workers with an old compatibility date have none.
   */
  weaken(): void {
    if (this.#isWeak || typeof WeakRef === "undefined") return;

    this.#isWeak = true;
    this.#disposal = new WeakRef(this.getDisposal() as Dispose);
  }
}
