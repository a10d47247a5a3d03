import type { Context } from "../core/context.ts";
import { withTimeout } from "../core/send/timers.ts";
import { sharesProcess } from "./share.ts";

/** The encoded result of each name's computation in progress. */
const RUNNING_BY_CONTEXT = /* @__PURE__ */ new WeakMap<Context, Map<string, Promise<string>>>();

/**
 * Lets one `cached` call compute without the lock. Where calls can wait for each other, they share such computations, but
 * only one that started after they did, because `deleteResult` cannot reach an earlier one.
 */
export class Bypass {
  readonly #context: Context;
  readonly #name: string;
  readonly #running: Map<string, Promise<string>>;
  readonly #earlier: Promise<string> | undefined;

  /** Must be created when the call starts. */
  constructor(context: Context, name: string) {
    this.#context = context;
    this.#name = name;
    this.#running = RUNNING_BY_CONTEXT.get(context) ?? new Map();
    this.#earlier = this.#running.get(name);
    RUNNING_BY_CONTEXT.set(context, this.#running);
  }

  /** Resolves to an encoded result. `maxWait` limits the wait for an earlier computation, in milliseconds. */
  async run(compute: () => Promise<string>, maxWait: number): Promise<string> {
    if (!sharesProcess(this.#context)) return compute();
    if (this.#earlier) await withTimeout(this.#context.clock, maxWait, this.#earlier).catch(() => {});

    const running = this.#running.get(this.#name);
    if (!running || running === this.#earlier) return this.#lead(compute);

    // Any other value may be for one request only, such as a Response. Taking turns for it could queue calls forever.
    return running.catch((thrown) => (thrown instanceof Error ? Promise.reject(thrown) : compute()));
  }

  async #lead(compute: () => Promise<string>): Promise<string> {
    const own = compute();
    this.#running.set(this.#name, own);
    try {
      return await own;
    } finally {
      if (this.#running.get(this.#name) === own) this.#running.delete(this.#name);
    }
  }
}
