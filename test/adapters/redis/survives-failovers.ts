import { expect } from "vitest";
import { CYCLES, type Experiment, runExperiment } from "../../support/failover/experiment.ts";
import { type Client, labelWithoutReplicas, labelWithReplicas } from "../../support/failover/lockers.ts";

/** Expects a second holder after every failover without `replicas`, and never with it. */
export async function survivesFailovers(
  clients: Client[],
  size: Pick<Experiment, "replicas" | "failovers" | "processes">,
): Promise<void> {
  const [unprotected, confirming] = [clients.map(labelWithoutReplicas), clients.map(labelWithReplicas)];
  const outcomes = await runExperiment({ unprotected, confirming, ...size });
  for (const name of unprotected) {
    expect(outcomes[name]?.overlaps, name).toBeGreaterThanOrEqual(size.failovers);
    expect(outcomes[name]?.lostUpdates, name).toBeGreaterThanOrEqual(size.failovers);
  }
  const holds = 2 * CYCLES * size.processes * size.failovers;
  for (const name of confirming) expect(outcomes[name], name).toMatchObject({ holds, overlaps: 0, lostUpdates: 0 });
}
