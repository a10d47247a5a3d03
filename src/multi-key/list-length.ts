import type { Context } from "../core/context.ts";
import type { Settings } from "../core/settings.ts";
import { MAX_LIST_LENGTH } from "../protocol/list-scripts.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";

/** How long all calls take their names one by one after a backend has mishandled a list, in milliseconds. */
const DISTRUST_DURATION = 60_000;

/** How many names one call puts in a script. With 1, it takes them one by one, with the requests of a single name. */
export class ListLength {
  current: number;
  readonly #context: Context<SingleBackendStore>;

  constructor(context: Context<SingleBackendStore>, { steal }: Settings) {
    this.#context = context;

    const { transport, oneByOneUntil } = context.store;
    const canProveGrant = typeof transport.getMany === "function" && !transport.nodes;
    const isTrusted = context.clock.monotonic() >= oneByOneUntil;
    this.current = canProveGrant && isTrusted && !steal ? MAX_LIST_LENGTH : 1;
  }

  /** A list of this length has failed. Upstash stops a script that takes too long, so a shorter one gets one chance. */
  shorten(obstacle: "shorten" | "distrust", failedLength: number): void {
    if (obstacle === "shorten" && this.current === MAX_LIST_LENGTH) {
      this.current = Math.ceil(failedLength / 2);
      return;
    }

    this.current = 1;
    this.#context.store.oneByOneUntil = this.#context.clock.monotonic() + DISTRUST_DURATION;
  }
}
