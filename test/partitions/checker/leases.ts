// Whether each holder was told the truth about its own lease.
import type { Finding, Kind } from "./findings.ts";
import type { History, Lease } from "./history.ts";

export function* checkLeases(history: History): Generator<Finding> {
  for (const lease of history.leases) {
    yield* checkLoss(lease);
    yield* checkOutcome(lease);
  }
}

/** If a forced release was meant for this lease, it is the likely cause of a loss, although it returned false. */
function unexplainedLoss({ id, forces }: Lease, at: number, otherwise: Kind): Finding {
  const kind = forces.some(({ startedAt }) => startedAt < at) ? "force-false-but-removed" : otherwise;
  return { kind, at, calls: [id, ...forces.map((force) => force.id)] };
}

function* checkLoss(lease: Lease): Generator<Finding> {
  const { operation, lost, done, removableFrom } = lease;
  if (lost?.reason !== "taken" && lost?.reason !== "deleted") return;
  // A leader's own release aborts its signal as "deleted".
  if (operation === "term" && done && done.at <= lost.at) return;
  if (lost.at < removableFrom) yield unexplainedLoss(lease, lost.at, "lock-vanished");
}

function* checkOutcome(lease: Lease): Generator<Finding> {
  const { id, operation, done, valid, removableFrom, return: result } = lease;
  if (!result || !done) return;
  // A term has no result of its own.
  if (operation === "term") return;

  // A caller of `acquire` returns the result of its release. The others fail if their lease has ended.
  const releasesItself = operation === "acquire";
  if (!done.isHeld) {
    if (!releasesItself && !result.error) yield { kind: "success-after-loss", at: result.at, calls: [id] };
    return;
  }

  const reportsLoss = releasesItself ? result.value === false : result.error?.code === "LOST";
  const wasStillHeld = result.at < Math.min(removableFrom, valid?.until ?? -Infinity);
  if (reportsLoss && wasStillHeld) yield unexplainedLoss(lease, result.at, "release-false-but-held");
}
