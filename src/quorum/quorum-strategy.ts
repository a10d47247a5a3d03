import { backendError } from "../backend/backend-error.ts";
import { classify, FailureError } from "../backend/failures.ts";
import type { Instant, Reply } from "../backend/reply.ts";
import { currentInstant } from "../backend/reply.ts";
import type { AcquireStrategy, Attempt, AttemptRequest, Busy, Caller, Claim, Granted } from "../backend/store.ts";
import { emitFailure } from "../core/failed-event.ts";
import { isRetriedSingleAttempt } from "../core/settings.ts";
import { ownerOf } from "../protocol/token.ts";
import type { OpenQuorum } from "./open-quorum.ts";
import type { Server } from "./server.ts";
import { delayAfterSplitVote, rivalTokensIn, showsHolder, stragglerTimeoutFor } from "./split-vote.ts";
import { TimedVotes } from "./timed-votes.ts";
import type { Rounds, Vote } from "./votes.ts";
import { countFailures, createRounds, mostCommon, repliesWith, requestVote, ttlOnAtLeast } from "./votes.ts";

const mayHold = ({ answer, failure }: Vote) => (answer ? answer.outcome === "granted" : !failure?.refused);

const isOutstanding = ({ answer, failure }: Vote) => !answer && !failure;

/** A grant from a server that has just restarted comes with a failure and does not count. */
const grantsOf = (votes: readonly Vote[]) =>
  votes.flatMap(({ answer, failure }) => (answer?.outcome === "granted" && !failure ? [answer] : []));

/** Returns how long it takes until the lock has expired on `count` of these servers, in milliseconds. */
function timeUntilFree(busy: readonly Reply[], count: number): number {
  const mayStayBusy = busy.length - count;
  return ttlOnAtLeast(busy, mayStayBusy + 1);
}

/** Why an attempt did not get a majority. */
type Refusal = Busy | { outcome: "leftover" };

export class QuorumStrategy implements AcquireStrategy {
  readonly #quorum: OpenQuorum;
  readonly #caller: Caller;
  /** The tokens of the attempts that may have left a grant behind. */
  readonly #ownTokens = new Set<string>();
  #lastAttempt: QuorumAttempt | undefined;
  #hasFailed = false;

  constructor(quorum: OpenQuorum, caller: Caller) {
    this.#quorum = quorum;
    this.#caller = caller;
  }

  async attempt(request: AttemptRequest): Promise<Attempt> {
    let attempt: QuorumAttempt | undefined;
    this.#hasFailed = false;
    try {
      return await request.send((totalTimeout) => {
        attempt = new QuorumAttempt(this.#quorum, request, this.#caller.calledAt, totalTimeout);
        return this.#caller.waits ? attempt.decide() : attempt.decideWithoutWaiting(totalTimeout, this.#ownTokens);
      });
    } catch (thrown) {
      this.#hasFailed = true;
      throw thrown;
    } finally {
      attempt?.rounds.end();
      this.#lastAttempt = attempt;
    }
  }

  hasReleased(): boolean {
    const attempt = this.#lastAttempt;
    if (!attempt?.isReleasing) return false;
    // A failed attempt may have been interrupted while its token was being released.
    return this.#hasFailed || attempt.mayHaveReleased;
  }
}

/**
 * Sends the request to all servers in parallel and needs a majority of grants, then writes the largest of their fencing
 * tokens back to them. The lease only gets that token if a majority still holds the lock, has stored the token and has
 * seen no larger one. Every later majority then includes a server that continues from it. A failed attempt releases its
 * known grants before it ends.
 */
class QuorumAttempt {
  isReleasing = false;
  readonly rounds: Rounds;
  readonly #quorum: OpenQuorum;
  readonly #claim: Claim;
  readonly #wantsTimeLeft: boolean;
  readonly #sentAt: Instant;
  readonly #votes: readonly Promise<Vote>[];
  /** The votes that had arrived when the first round was decided. */
  #firstRound: readonly Vote[] = [];
  #pendingCleanups = 0;
  #isReleasedSomewhere = false;

  /** Sends the requests. `totalTimeout` is for all rounds together, in milliseconds. */
  constructor(quorum: OpenQuorum, { claim, wantsTimeLeft }: AttemptRequest, calledAt: number, totalTimeout: number) {
    const { clock } = quorum.context;
    this.rounds = createRounds(clock, quorum.timeoutOf(claim.settings), totalTimeout);
    this.#quorum = quorum;
    this.#claim = claim;
    this.#wantsTimeLeft = wantsTimeLeft;
    this.#sentAt = currentInstant(clock);

    this.#votes = quorum.servers.map((server) => server.acquire(this.#claim, wantsTimeLeft));
    this.#votes.forEach(
      (pending, position) => void reportServerFailure(quorum, { claim, calledAt }, position, pending),
    );
  }

  /** A pending cleanup may still release the token. */
  get mayHaveReleased(): boolean {
    return this.#isReleasedSomewhere || this.#pendingCleanups > 0;
  }

  async decide(votes: readonly Promise<Vote>[] = this.#votes): Promise<Granted | Refusal> {
    const { majority } = this.#quorum;
    const seen = await this.#waitForMajority(votes, grantsOf);
    this.#firstRound = seen;
    const grants = grantsOf(seen);
    if (grants.length < majority) return this.#releaseGrants(this.#reasonFor(seen, grants.length));

    const granted: Granted = {
      outcome: "granted",
      timeLeft: ttlOnAtLeast(grants, majority),
      fence: undefined,
      ...this.#sentAt,
    };
    if (!this.#claim.settings.fence) return granted;

    const fence = Math.max(...repliesWith(seen, "granted").map((answer) => answer.fence as number));
    if (grants.filter((answer) => answer.fence === fence).length >= majority) return { ...granted, fence };
    return this.#agreeOn(fence);
  }

  /** Like `decide`, but also finds out whether a busy lock has a holder. */
  async decideWithoutWaiting(totalTimeout: number, ownTokens: Set<string>): Promise<Attempt> {
    const { majority, context } = this.#quorum;
    // Only `maxOutage` repeats a failed attempt, whose token may still be on some servers.
    const retriesFailures = isRetriedSingleAttempt(this.#claim.settings);
    if (retriesFailures) ownTokens.add(this.#claim.token);

    const timed = new TimedVotes(this.#votes, majority, context.clock, { wait: stragglerTimeoutFor(totalTimeout) });
    try {
      const attempt = await this.decide(timed.votes);
      if (attempt.outcome !== "busy") return attempt;

      const votes = await this.#votesOnHolder(timed.votes);
      // Mistaking our own token for a holder would skip work that nobody does.
      if (rivalTokensIn(votes).some((token) => ownTokens.has(token))) return { outcome: "leftover" };
      if (showsHolder(votes)) return attempt;
      // A caller without a vote was in nobody's way, so it leaves the lock to those that have one. In an outage,
      // their tokens may only be left over.
      if (repliesWith(votes, "granted").length === 0 && !retriesFailures) return attempt;
      return { ...attempt, outcome: "split", pause: delayAfterSplitVote(votes, this.#claim, timed.roundTrip) };
    } finally {
      timed.end();
    }
  }

  /** Waits for the first round's remaining votes, which may show a holder or be ours. */
  async #votesOnHolder(votes: readonly Promise<Vote>[]): Promise<readonly Vote[]> {
    const isEnough = (seen: readonly Vote[]) => showsHolder(seen) || !seen.some(isOutstanding);
    if (isEnough(this.#firstRound)) return this.#firstRound;
    return this.rounds.decide(votes, (seen) => (isEnough(seen) ? seen : undefined));
  }

  /** Waits until a majority is in favor, or until that is no longer possible and the reason is known. */
  #waitForMajority(
    votes: readonly Promise<Vote>[],
    inFavor: (seen: readonly Vote[]) => Reply[],
  ): Promise<readonly Vote[]> {
    const { servers, majority } = this.#quorum;
    return this.rounds.decide(votes, (seen, outstanding) => {
      const { length } = inFavor(seen);
      if (length >= majority) return seen;
      if (length + outstanding >= majority) return undefined;

      // In an outage, callers find each other's votes on the remaining servers, which must not pass for a holder.
      const spare = servers.length - majority - countFailures(seen);
      const mayBecomeOutage = spare >= 0 && outstanding > spare;
      return mayBecomeOutage && !showsHolder(seen) ? undefined : seen;
    });
  }

  /**
   * The second round: a majority must still hold the lock, store this fencing token and have no larger one. A server that
   * fails between the rounds can fail the attempt, because recovering from that would take a third round.
   */
  async #agreeOn(fence: number): Promise<Granted | Refusal> {
    const { servers, majority, context } = this.#quorum;
    const sent = currentInstant(context.clock);
    const raised = this.#votes.map((pending, index) =>
      requestVote(async () => {
        const { answer, failure } = await pending;
        const held = answer?.outcome === "granted" ? await servers[index]?.raise(this.#claim, fence) : answer;
        if (failure) throw new FailureError(failure);
        return held as Reply;
      }),
    );

    // Counting a server that granted late with a larger fencing token would let a later holder get a smaller one.
    const agreeing = (votes: readonly Vote[]) => repliesWith(votes, "held").filter((answer) => answer.fence === fence);
    const seen = await this.#waitForMajority(raised, agreeing);
    const agreed = agreeing(seen);
    if (agreed.length >= majority)
      return { outcome: "granted", timeLeft: ttlOnAtLeast(agreed, majority), fence, ...sent };

    const reason = this.#reasonFor(seen, agreed.length);
    if (reason instanceof FailureError || reason.outcome === "busy") return this.#releaseGrants(reason);
    const expired = classify("the lock expired before the servers agreed on a fencing token");
    return this.#releaseGrants(new FailureError(expired));
  }

  /** Explains why these grants are not a majority. */
  #reasonFor(seen: readonly Vote[], grants: number): Refusal | FailureError {
    const { servers, majority } = this.#quorum;
    if (countFailures(seen) > servers.length - majority) return this.#quorum.outage(seen);

    const busy = repliesWith(seen, "busy");
    if (busy.length === 0) return { outcome: "leftover" };

    const outstanding = seen.filter(isOutstanding).length;
    // How many servers must become free for a majority, assuming that those yet to respond are free.
    const serversToFree = Math.max(1, majority - grants - outstanding);
    const timeLeft = this.#wantsTimeLeft ? timeUntilFree(busy, serversToFree) : -1;
    const owner = mostCommon(rivalTokensIn(seen).map(ownerOf)).value;
    const neverExpires = this.#wantsTimeLeft && busy.some((answer) => answer.timeLeft < 0);
    return { outcome: "busy", timeLeft, owner, neverExpires };
  }

  /** Releases the token wherever it may hold the lock. The attempt ends once the known grants are released. */
  async #releaseGrants(reason: Refusal | FailureError): Promise<Refusal> {
    const seen = this.#firstRound;
    const timeout = this.#quorum.timeoutOf(this.#claim.settings);
    const undo = { claim: this.#claim, purpose: "undo" } as const;
    this.isReleasing = true;

    const releases: Promise<Vote<void>>[] = [];
    const isLeftover = !(reason instanceof FailureError) && reason.outcome === "leftover";
    this.#isReleasedSomewhere = isLeftover || repliesWith(seen, "spent").length > 0;
    for (const [index, server] of this.#quorum.servers.entries()) {
      if (!mayHold(seen[index] ?? {})) continue;
      this.#pendingCleanups++;
      const pending = this.#votes[index] as Promise<Vote>;
      const cleanup = server.cleanUpAfter(pending, undo, timeout, mayHold).then((released) => {
        this.#pendingCleanups--;
        this.#isReleasedSomewhere ||= released;
      });
      // Wait for these releases, so that the next attempt is not blocked by our own grants.
      if (seen[index]?.answer) releases.push(requestVote(() => cleanup));
    }

    if (releases.length) await this.rounds.decide(releases, (_, outstanding) => (outstanding ? undefined : true));
    if (reason instanceof FailureError) throw reason;
    return reason;
  }
}

/**
 * Emits a `failed` event when a server fails, which would otherwise go unnoticed while the rest grant locks. The server
 * is not reported again until it has responded.
 */
async function reportServerFailure(
  { servers, context }: OpenQuorum,
  { claim, calledAt }: { claim: Claim; calledAt: number },
  position: number,
  pending: Promise<Vote>,
): Promise<void> {
  const server = servers[position] as Server;
  const { answer, failure } = await pending;
  if (failure?.situation === "overtaken") return;

  if (failure && !answer && !server.isReported) {
    const text = `quorum server [${position}] failed: ${failure.text}`;
    const error = backendError(server, claim.keys.name, "get a vote for lock", { ...failure, kind: "quorum", text });
    emitFailure(context, claim, { during: "acquire", error, since: calledAt });
  }
  server.isReported = !answer;
}
