import type { LockBackendError } from "../api/errors.ts";
import { classify, redactedFailureError } from "../backend/failures.ts";
import type { Reply } from "../backend/reply.ts";
import type { ScriptOptions } from "../backend/script-runner.ts";
import type {
  AcquireStrategy,
  Attempt,
  AttemptRequest,
  Caller,
  Claim,
  LockTarget,
  ResultToStore,
  SendRequest,
} from "../backend/store.ts";
import type { HeldLock } from "../core/lease/held-lock.ts";
import type { ResultOnRelease } from "../core/lease/release.ts";
import { cleanUp } from "../core/send/clean-up.ts";
import { withRetries } from "../core/send/retry.ts";
import type { FlightScript } from "../protocol/all.ts";
import { isHistory } from "../protocol/history.ts";
import { flightKeysOf } from "../protocol/keys.ts";
import type { ArgumentValues, OutcomeOf } from "../protocol/signatures.ts";
import type { OpenQuorum } from "../quorum/open-quorum.ts";
import type { QuorumStore } from "../quorum/quorum-store.ts";
import type { Server } from "../quorum/server.ts";
import type { Vote } from "../quorum/votes.ts";
import { countFailures, repliesWith } from "../quorum/votes.ts";
import { createFlightRunner } from "./flight-runner.ts";
import type { ResultFilter } from "./result-filter.ts";
import type { ResultStore, Served } from "./result-store.ts";
import { endWithoutLock } from "./single-flight-strategy.ts";

const withoutTimeout: SendRequest = (command) => command(Infinity);
const ONLY_FENCE = { replies: { outcomes: ["free"] } } as const;

interface Reading {
  found: Reply | undefined;
  /** Each of these may be the last result that was confirmed. */
  copies: readonly Reply[];
}

/** The start of one scheduled run can have the same fencing token as the finish of the previous one. */
const isSameCopy = (a: Reply, b: Reply): boolean => a.fence === b.fence && a.result === b.result;

/**
 * Acquires the lock on a quorum, unless a majority already has an acceptable result. A server only accepts a result
 * from the token that holds the lock there, so a lease that has lost its majority cannot store one. The holder stores
 * the result before it releases the lock anywhere, so a caller checks once more after acquiring the lock. If a server
 * with the result is lost or unreachable, the result may no longer have a majority, and the caller computes it again.
 */
export class QuorumResultStore implements ResultStore {
  readonly readsWithGrant = false;
  readonly storesWithRelease = false;
  readonly #store: QuorumStore;
  readonly #quorum: OpenQuorum;
  readonly #filter: ResultFilter;
  /** Whether the last attempt got the lock, and then gave it up. */
  #hasCleanedUp = false;

  constructor(store: QuorumStore, filter: ResultFilter) {
    this.#store = store;
    this.#quorum = store.quorum;
    this.#filter = filter;
  }

  createStrategy(caller: Caller): AcquireStrategy<Served> {
    const strategy = this.#store.createStrategy(caller);
    const hasReleased = () => this.#hasCleanedUp || !!strategy.hasReleased?.();
    return { attempt: (request) => this.#attempt(request, strategy), hasReleased };
  }

  async #attempt(request: AttemptRequest, strategy: AcquireStrategy): Promise<Attempt<Served>> {
    const { claim, send } = request;
    const filter = this.#filter;
    this.#hasCleanedUp = false;
    filter.onRequest();

    // Ignore a failure here. Servers that do not respond will not grant the lock either, and that error says why.
    const before = await (filter.resultsAfter === undefined
      ? this.#readLastFence(claim, send)
      : this.read(claim, send)
    ).catch(() => undefined);
    if (before) return before;

    const answer = await strategy.attempt(request);
    if (answer.outcome === "busy" || answer.outcome === "split") filter.onBusy();
    if (answer.outcome !== "granted") return answer;

    // Without the last fencing token, no result is known to be fresh, and the read only looks for a job's history.
    const knowsLastFence = filter.resultsAfter !== undefined;
    let after: Served | undefined;
    try {
      after = await this.read(claim, send);
    } catch (thrown) {
      this.#cleanUp(claim);
      throw thrown;
    }

    if (!knowsLastFence) return answer;
    if (!after || (after.result === undefined && filter.callsAtLastBusy === undefined)) return answer;
    this.#cleanUp(claim);
    return after;
  }

  #cleanUp(claim: Claim): void {
    this.#hasCleanedUp = true;
    void cleanUp(this.#quorum.context, { claim, purpose: "undo" });
  }

  #run<Name extends FlightScript>(
    { runner }: Server,
    name: Name,
    { keys }: LockTarget,
    values: ArgumentValues<Name>,
    options?: ScriptOptions<OutcomeOf<Name>>,
  ): Promise<Reply<OutcomeOf<Name>>> {
    return createFlightRunner(runner).script(withoutTimeout, name, flightKeysOf(keys), values, options);
  }

  /**
   * Reads the last fencing token. Every grant so far stored its token on a majority, so the largest token in any
   * majority is at least as large.
   */
  async #readLastFence(subject: LockTarget, send: SendRequest): Promise<undefined> {
    const { majority } = this.#quorum;
    const readFence = (server: Server) => this.#run(server, "flight-query", subject, { wantsFence: true }, ONLY_FENCE);
    const judge = (seen: readonly Vote[]): { lastFence: number } | undefined => {
      const fences = seen.flatMap(({ answer }) => answer?.fence ?? []);
      return fences.length < majority ? undefined : { lastFence: Math.max(...fences) };
    };

    const { lastFence } = (await this.#quorum.decide(subject.settings, send, readFence, judge)).verdict;
    this.#filter.onFence(lastFence);
  }

  /** Reads the result that a majority has. Throws if too many servers failed to determine that. */
  async read(subject: LockTarget, send: SendRequest): Promise<Served | undefined> {
    const { servers, majority } = this.#quorum;
    const filter = this.#filter;
    const readResult = (server: Server) => this.#run(server, "flight-query", subject, { wantsFence: false });
    const judge = (seen: readonly Vote[], outstanding: number): Reading | undefined => {
      const stored = seen.flatMap(({ answer }) => (answer?.fence ? [answer] : []));
      const copiesOf = (copy: Reply) => stored.filter((other) => isSameCopy(copy, other)).length;
      const [best] = stored.sort((a, b) => copiesOf(b) - copiesOf(a));
      const count = best ? copiesOf(best) : 0;

      if (count >= majority) return { found: best, copies: [best as Reply] };
      if (count + outstanding >= majority) return undefined;
      if (countFailures(seen) > servers.length - majority) throw this.#quorum.outage(seen);

      // Any majority includes a server with the last result that was confirmed.
      const answers = seen.filter(({ answer }) => answer).length;
      return answers < majority ? undefined : { found: filter.chooseCopy?.(stored), copies: stored };
    };

    const { found, copies } = (await this.#quorum.decide(subject.settings, send, readResult, judge)).verdict;
    filter.hasFoundHistory = copies.some(({ result = "" }) => isHistory(result));
    if (found && filter.accepts(found)) return endWithoutLock(found);

    const fence = found?.fence ?? 0;
    const isSharedFailure = filter.sharesFailures && fence > (filter.failuresAfter ?? Infinity);
    // A failure that is now seen on a minority may be seen on a majority later, and is no newer then.
    filter.onFence(Math.max(0, ...copies.map((copy) => copy.fence ?? 0)));
    return found?.outcome === "failed" && isSharedFailure ? endWithoutLock(found) : undefined;
  }

  /** Stores a result on a majority. */
  async store(claim: Claim, { value, ttl }: ResultToStore, send: SendRequest): Promise<boolean> {
    const { servers, majority } = this.#quorum;
    const values = { token: claim.token, resultTtl: ttl, result: value };
    const store = (server: Server) =>
      this.#run(server, "flight-store", claim, values).catch((thrown) => {
        throw redactedFailureError(classify(thrown), value);
      });

    // A server that has failed may still hold the lock, so only a lost majority shows that a retry cannot help.
    const { verdict } = await this.#quorum.decide(claim.settings, send, store, (seen) => {
      const isStored = repliesWith(seen, "held").length >= majority;
      const isLost = repliesWith(seen, "gone").length > servers.length - majority;
      return isStored || isLost ? { isStored } : undefined;
    });
    return verdict.isStored;
  }

  async storeByRelease(lock: HeldLock, toStore: () => ResultToStore | undefined): Promise<ResultOnRelease> {
    const result = toStore();
    if (!result) return {};
    if (await this.#storeOrReport(lock, result)) return {};

    if (result.instead) await this.#storeOrReport(lock, result.instead);
    return { needsTimelyRelease: true };
  }

  /** Resolves to whether a majority has stored the result. If the lock is lost, the release reports that. */
  async #storeOrReport(lock: HeldLock, result: ResultToStore): Promise<boolean> {
    const { clock } = this.#quorum.context;
    const { commandTimeout } = lock.settings;
    // The rest of the lease is for the release, which reports a loss if it comes too late.
    const until = clock.monotonic() + Math.min(lock.timeLeft() / 2, commandTimeout);
    const limits = { store: this.#store, clock, name: lock.keys.name, commandTimeout, until };

    try {
      return await withRetries(limits, "store the result of", (send) => this.store(lock.claim, result, send));
    } catch (error) {
      lock.emit({ type: "failed", during: "release", error: error as LockBackendError });
      return false;
    }
  }
}
