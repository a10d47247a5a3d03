// Whether one leader worked at a time, and every process stayed in the election. A term is also checked as a lease, but
// its work continues after its signal has aborted.
import type { Finding } from "./findings.ts";
import type { History } from "./history.ts";

export function* checkLeaders(history: History): Generator<Finding> {
  for (const { id, operation, return: result } of history.calls) {
    if (operation === "lead" && result) yield { kind: "lead-ended", at: result.at, calls: [id] };
  }

  for (const name of history.names) {
    const terms = history.leasesOf(name).filter(({ operation }) => operation === "term");

    for (const [index, { id, grant }] of terms.entries()) {
      const working = terms.slice(0, index).filter(({ done, endedAt }) => (done?.at ?? endedAt) > grant.at);
      for (const other of working) yield { kind: "leaders-overlap", at: grant.at, calls: [id, other.id], detail: name };
    }
  }
}
