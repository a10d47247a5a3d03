// Whether each waiting call gave up after its `maxOutage`, as in "Outages" of docs/start/how-locks-work.md. `checkDurations` covers
// the single attempts.
import { type Finding, SLACK } from "./findings.ts";
import type { Call, History } from "./history.ts";
import { PRIVATE } from "./results.ts";
import type { Period } from "./timeline.ts";

/** A queued waiter only notices an outage at its next request, up to this many milliseconds later. */
const NOTICE_TIME = 5000;

export function* checkOutages(history: History): Generator<Finding> {
  for (const call of history.calls) {
    const { wait, maxOutage } = call.options;
    if (!wait || !maxOutage) continue;

    const waiting = { from: call.startedAt, to: call.grant?.at ?? call.endedAt };
    // Unlike `wait`, `maxOutage` is extended by every stall, however short.
    const limit = maxOutage + history.stalledDuring(call.process, waiting) + SLACK;
    if (sitsOutOutage(call, waiting, limit, history)) yield { kind: "slow-outage", at: waiting.to, calls: [call.id] };
  }
}

/** Whether the call certainly went without a usable response for longer than `limit`. */
function sitsOutOutage({ host, names: [name = ""] }: Call, waiting: Period, limit: number, history: History): boolean {
  const { settings, timeline } = history;

  // Only an outage delays an uncontended lock, except that a quorum can make a call wait behind its own attempt.
  if (name.startsWith(PRIVATE) && !settings.isQuorum) return waiting.to - waiting.from > limit;

  const faults = [...history.eventsOf("partition"), ...history.eventsOf("stop")];
  return faults.some(({ at }) => {
    const from = Math.max(at, waiting.from);
    const outage = { from, to: from + NOTICE_TIME + limit };
    if (outage.to > waiting.to) return false;
    return settings.servers.every((server) => timeline.wasUnreachable(server, host, outage));
  });
}
