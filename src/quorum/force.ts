// The takeover with which `forceRelease` begins on a quorum.
import { FailureError } from "../backend/failures.ts";
import { currentInstant, type Reply } from "../backend/reply.ts";
import type { Claim, ForceOutcome, HolderCheck, SendRequest } from "../backend/store.ts";
import type { OpenQuorum, VoteRule } from "./open-quorum.ts";
import type { Server } from "./server.ts";
import type { StragglerLimits } from "./timed-votes.ts";
import { countFailures, FREE_REPLY, mostCommon, repliesWith, type Vote } from "./votes.ts";

/**
 * No holder matches anymore, because an earlier attempt has taken the lock on some servers. This counts as granted,
 * because the caller only releases those servers after a grant.
 */
const TAKEN_BY_EARLIER_ATTEMPT: ForceOutcome = "granted";

/**
 * The share of its time for which a step of a forced release waits for a minority of the servers. With the default TTL
 * and command timeout, that is when a server times out anyway.
 */
const SHARE_FOR_MINORITY = 3 / 5;

/** The rest of that time, less a margin. */
const SHARE_FOR_LATER_ROUNDS = 1 / 3;

/** Leaves time for this many more rounds. If the majority is too slow for them, giving up on the rest gains nothing. */
export const limitsLeavingTimeFor =
  (rounds: number) =>
  (timeLeft: number): StragglerLimits => ({
    wait: timeLeft * SHARE_FOR_MINORITY,
    maxRoundTrip: (timeLeft * SHARE_FOR_LATER_ROUNDS) / rounds,
  });

/** Reads the lock on every server, checks its holder, and takes it over wherever it still has the value that was read. */
export async function force(
  quorum: OpenQuorum,
  claim: Claim,
  send: SendRequest,
  matches?: HolderCheck,
): Promise<ForceOutcome> {
  const { servers, majority, context } = quorum;
  const { settings, token } = claim;
  const sent = currentInstant(context.clock);
  const allVotes: VoteRule<readonly Vote[]> = (seen, outstanding) =>
    outstanding || countFailures(seen) > servers.length - majority ? undefined : seen;

  const read = (server: Server) => server.query(claim);
  const laterRounds = matches ? 2 : 1;
  const { verdict: before } = await quorum.decide(settings, send, read, allVotes, limitsLeavingTimeFor(laterRounds));
  const values = before.map(({ answer }) => (answer?.outcome === "held" ? answer.value : undefined));
  const holder = mostCommon(values.filter((value) => value !== undefined));
  const isHeld = holder.count >= majority;
  const isFree = repliesWith(before, "free").length >= majority;

  const isPartlyOurs = values.includes(token);
  if (isFree && !isPartlyOurs) return "free";

  const isAlreadyOurs = isHeld && holder.value === token;
  if (matches && !isAlreadyOurs) {
    const isMatch = await matches(send);
    if (!isMatch) return isPartlyOurs ? TAKEN_BY_EARLIER_ATTEMPT : "free";
    // The matching holder arrived after the values were read.
    if (!isHeld) return "busy";
  }

  const takeOver = async (server: Server, index: number): Promise<Reply> => {
    const failure = before[index]?.failure;
    // A server that is merely slow probably has the same holder. The takeover changes nothing if it does not.
    if (failure?.situation === "unanswered" && holder.value) server.take(claim, holder.value).catch(() => {});
    if (failure) throw new FailureError(failure);

    const value = values[index];
    const isOtherCaller = isHeld && value !== holder.value;
    if (value === undefined || isOtherCaller) return { ...FREE_REPLY, ...sent };
    return server.take(claim, value);
  };
  const { verdict: after } = await quorum.decide(settings, send, takeOver, allVotes);

  const isOursOrFree = repliesWith(after, "granted", "gone", "free").length >= majority;
  return isOursOrFree ? "granted" : "busy";
}
