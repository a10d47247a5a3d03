// Whether a lease was only granted and renewed while enough servers could store that. This finds a missing vote or
// acknowledgment even if the run never meets the second fault that would turn it into an overlap.
import type { Finding } from "./findings.ts";
import type { History } from "./history.ts";
import { overlap, type Period } from "./timeline.ts";

export function* checkConfirmations(history: History): Generator<Finding> {
  for (const { id, host, confirmations } of history.leases) {
    const impossible = confirmations.find((period) => !couldBeConfirmed(host, period, history));
    if (impossible) yield { kind: "confirmed-by-too-few", at: impossible.to, calls: [id] };
  }
}

function couldBeConfirmed(client: string, period: Period, { settings, timeline }: History): boolean {
  const { servers, copies, isQuorum } = settings;
  const reachableFrom = (sender: string) =>
    servers.filter((server) => server !== sender && !timeline.wasUnreachable(server, sender, period));

  if (isQuorum) return reachableFrom(client).length >= copies;

  const primaries = reachableFrom(client).filter((server) => !timeline.wasReplica(server, period));
  if (primaries.some((primary) => 1 + reachableFrom(primary).length >= copies)) return true;

  // Only one of a pair may work alone, from its promotion until it has a standby.
  if (servers.length > 2) return false;
  const failovers = timeline.failovers.filter((failover) => overlap(failover, period));
  const promoted = failovers.flatMap(({ promotions }) => promotions.map(({ server }) => server));
  return primaries.some((primary) => promoted.includes(primary));
}
