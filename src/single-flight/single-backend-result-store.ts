import type { AcquireStrategy, Caller, Claim, LockTarget, ResultToStore, SendRequest } from "../backend/store.ts";
import type { HeldLock } from "../core/lease/held-lock.ts";
import type { ResultOnRelease } from "../core/lease/release.ts";
import { flightKeysOf } from "../protocol/keys.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";
import { createFlightRunner } from "./flight-runner.ts";
import type { ResultFilter } from "./result-filter.ts";
import { releaseWithResult } from "./result-release.ts";
import type { ResultStore, Served } from "./result-store.ts";
import { endWithoutLock, SingleFlightStrategy } from "./single-flight-strategy.ts";

/** The results on a single server, where an attempt reads and a release stores in the same script. */
export class SingleBackendResultStore implements ResultStore {
  readonly readsWithGrant = true;
  readonly storesWithRelease = true;
  readonly #store: SingleBackendStore;
  readonly #filter: ResultFilter;

  constructor(store: SingleBackendStore, filter: ResultFilter) {
    this.#store = store;
    this.#filter = filter;
  }

  createStrategy(caller: Caller): AcquireStrategy<Served> {
    return new SingleFlightStrategy(caller, this.#store, this.#filter);
  }

  async read({ keys }: LockTarget, send: SendRequest): Promise<Served | undefined> {
    const runner = createFlightRunner(this.#store.runner);
    const reply = await runner.script(send, "flight-query", flightKeysOf(keys), { wantsFence: false });
    return this.#filter.accepts(reply) ? endWithoutLock(reply) : undefined;
  }

  async store({ keys, token }: Claim, { value, ttl }: ResultToStore, send: SendRequest): Promise<boolean> {
    const runner = createFlightRunner(this.#store.runner);
    const reply = await runner.script(send, "flight-store", flightKeysOf(keys), {
      token,
      resultTtl: ttl,
      result: value,
    });
    return reply.outcome === "held";
  }

  async storeByRelease(_lock: HeldLock, toStore: () => ResultToStore | undefined): Promise<ResultOnRelease> {
    // This is evaluated for each request, so that nothing is stored if the lease is lost during the release.
    const sendWithResult: ResultOnRelease["sendWithResult"] = (command) => {
      const result = toStore();
      return result && releaseWithResult(createFlightRunner(this.#store.runner), command, result);
    };
    return { sendWithResult, needsTimelyRelease: !!toStore() };
  }
}
