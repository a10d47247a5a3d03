import type { ReleaseOutcome, ReleaseRequest, SendRequest } from "../backend/store.ts";
import { limitsLeavingTimeFor } from "./force.ts";
import type { OpenQuorum, VoteRule } from "./open-quorum.ts";
import type { Server } from "./server.ts";
import { countFailures, repliesWith, type Vote } from "./votes.ts";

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
  { servers, majority }: OpenQuorum,
  { copies }: ReleaseRequest,
): VoteRule<{ outcome: ReleaseOutcome }> {
  /** Whether the server lacked the lock before any copy of the release reached it. */
  function lackedLock(server: Server, { answer }: Vote = {}): boolean {
    if (!answer || answer.outcome === "freed") return false;
    return copies?.on(server).freedNothing ?? false;
  }

  return (seen, outstanding) => {
    const freed = repliesWith(seen, "freed").length;
    if (freed >= majority) return { outcome: "freed" };
    if (freed + outstanding >= majority) return undefined;

    const isLossCertain = servers.filter((server, index) => !lackedLock(server, seen[index])).length < majority;
    const freedOrGone = freed + repliesWith(seen, "gone").length;
    if (freedOrGone >= majority) return { outcome: isLossCertain ? "missing" : "gone" };

    const mayStillBeGone = freedOrGone + outstanding + countFailures(seen) >= majority;
    if (mayStillBeGone && !isLossCertain) return undefined;
    return { outcome: repliesWith(seen, "forced").length ? "forced" : "unrecorded" };
  };
}
