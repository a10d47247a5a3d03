import { judgeRelease } from "../backend/receipt.ts";
import type { ReleaseOutcome, ReleaseReply, ReleaseRequest, SendRequest } from "../backend/store.ts";
import { limitsLeavingTimeFor } from "./force.ts";
import type { OpenQuorum, VoteRule } from "./open-quorum.ts";
import type { Server } from "./server.ts";
import { countFailures, type Vote } from "./votes.ts";

const hasFailed = ({ failure }: Vote): boolean => failure !== undefined;

/** Releases the lock on every server. Those that have not responded by the verdict get a cleanup if they fail. */
export async function release(quorum: OpenQuorum, request: ReleaseRequest, send: SendRequest): Promise<ReleaseOutcome> {
  const { settings, token } = request.claim;
  const releaseOn = (server: Server) => server.releaseAndSpend(request);
  // A forced release has only one command timeout, which must also cover a retry.
  const limits = request.purpose === "force" ? limitsLeavingTimeFor(1) : undefined;
  const { verdict, votes, seen } = await quorum.decide(settings, send, releaseOn, createJudge(quorum, request), limits);

  for (const [index, server] of quorum.servers.entries()) {
    server.forgetFreed(token);
    if (seen[index]?.answer) continue;
    void server.cleanUpAfter(votes[index] as Promise<Vote>, request, quorum.timeoutOf(settings), hasFailed);
  }
  return verdict.outcome;
}

function createJudge(
  { servers, majority, context }: OpenQuorum,
  { receipt }: ReleaseRequest,
): VoteRule<{ outcome: ReleaseOutcome }> {
  return (seen, outstanding) => {
    const outcomes = seen.map(({ answer }) => answer && judgeRelease(context.clock, answer as ReleaseReply, receipt));
    const count = (...wanted: ReleaseOutcome[]) => outcomes.filter((each) => each && wanted.includes(each)).length;

    const freed = count("freed");
    if (freed >= majority) return { outcome: "freed" };
    if (freed + outstanding >= majority) return undefined;

    // These servers lacked the lock before any copy of the release reached them.
    const isLossCertain = servers.length - count("missing", "forced", "unrecorded") < majority;
    const freedOrGone = count("freed", "gone", "missing");
    if (freedOrGone >= majority) return { outcome: isLossCertain ? "missing" : "gone" };

    const mayStillBeGone = freedOrGone + outstanding + countFailures(seen) >= majority;
    if (mayStillBeGone && !isLossCertain) return undefined;
    return { outcome: count("forced") > 0 ? "forced" : "unrecorded" };
  };
}
