// Whether each call kept the time limits in "Calls do not hang" of docs/reference/guarantees.md.
import type { EventOf, Settings } from "./events.ts";
import { type Finding, type Kind, SLACK } from "./findings.ts";
import type { Call, History } from "./history.ts";

/** How long a multi-key call that has timed out waits for its releases, in milliseconds. */
const MULTI_KEY_RELEASE = 500;

/** A shorter stall does not excuse a late step, unless the step was due during it. In milliseconds. */
const LONG_STALL = 1000;

/** A part of a call that has a time limit. */
interface Step {
  kind: Kind;
  from: number;
  to: number;
  limit: number;
}

export function* checkDurations(history: History): Generator<Finding> {
  const stalls = history.eventsOf("stall");

  for (const call of history.calls) {
    const ownStalls = stalls.filter(({ process }) => process === call.process);
    for (const step of stepsOf(call, history.settings)) {
      const excess = Math.round(step.to - step.from - stalledDuring(step, ownStalls) - step.limit);
      if (excess <= SLACK) continue;
      yield { kind: step.kind, at: step.to, calls: [call.id], detail: `${excess} ms over ${step.limit} ms` };
    }
  }
}

function* stepsOf(call: Call, { commandTimeout, isQuorum }: Settings): Generator<Step> {
  const { operation, ttl, startedAt, endedAt, grant, valid, lost, done } = call;
  const whole = { from: startedAt, to: endedAt };

  // The manual has no limit for forceRelease, or for storing a result on a quorum. Each takes up to three requests.
  const threeRequests = 3 * commandTimeout;
  if (operation === "force") return yield { kind: "slow-force", ...whole, limit: threeRequests };
  if (operation === "query") return yield { kind: "slow-query", ...whole, limit: commandTimeout };

  const noticedAt = (lost ?? done)?.at;
  if (valid && noticedAt) yield { kind: "slow-abort", from: valid.until, to: noticedAt, limit: 0 };

  // A leader waits without a limit, and its release is not recorded.
  if (operation === "lead" || operation === "term") return;

  yield { kind: "slow-wait", from: startedAt, to: grant?.at ?? endedAt, limit: waitLimit(call, commandTimeout) };

  const limits = { acquire: ttl, request: commandTimeout, flight: isQuorum ? threeRequests : commandTimeout };
  if (done) yield { kind: "slow-release", from: done.at, to: endedAt, limit: limits[operation] };
}

function waitLimit({ names, options: { wait = 0, maxOutage } }: Call, commandTimeout: number): number {
  if (names.length > 1) return wait + names.length * commandTimeout + MULTI_KEY_RELEASE;
  return wait === 0 ? (maxOutage ?? commandTimeout) : wait;
}

function stalledDuring({ from, to, limit }: Step, stalls: EventOf<"stall">[]): number {
  const excuses = stalls.filter(({ since, at }) => at - since > LONG_STALL || at > from + limit);
  return excuses.reduce((sum, { since, at }) => sum + Math.max(0, Math.min(to, at) - Math.max(from, since)), 0);
}
