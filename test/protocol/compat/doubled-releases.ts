import { expect } from "vitest";
import type { AcquireOptions, Locks } from "../../../src/index.ts";
import { withDoubledReleases } from "../../support/stores/doubled-releases.ts";
import { today, type Version } from "./versions.ts";

export const SHARED_WORKLOADS: AcquireOptions[] = [{}, { fair: true }, { fence: false }, { limit: 2 }];

const CALLERS_PER_VERSION = 2;
const TURNS = 4;

/** This version, with each release sent twice. `between` lets others run before the second copy. */
export function createDoublingVersion(between: () => Promise<unknown>): Version {
  const quorums = new WeakSet<object>();
  return {
    ...today,
    createLocks(backend, options) {
      if (quorums.has(backend)) return today.createLocks(backend, options);
      return today.createLocks(withDoubledReleases(backend as never, { between }), options);
    },
    quorum(servers, options) {
      const doubled = servers.map((server) => withDoubledReleases(server, { between }));
      const backend = today.quorum(doubled, options);
      quorums.add(backend);
      return backend;
    },
  };
}

/** Callers of each of these locks take turns on one name. None may overlap, fail or report a loss. */
export async function expectTurnsWithoutLoss(
  allLocks: Locks[],
  { name, options, work }: { name: string; options: AcquireOptions; work: () => Promise<unknown> },
): Promise<void> {
  const releases: boolean[] = [];
  let holders = 0;
  let mostHolders = 0;

  async function takeTurns(locks: Locks): Promise<void> {
    for (let turn = 0; turn < TURNS; turn++) {
      const lease = await locks.acquire(name, { ...options, retry: { min: 5, max: 50 } });
      mostHolders = Math.max(mostHolders, ++holders);
      await work();
      holders--;
      releases.push(await lease.release());
    }
  }

  const callers = allLocks.flatMap((locks) => Array<Locks>(CALLERS_PER_VERSION).fill(locks));
  await Promise.all(callers.map(takeTurns));

  expect(mostHolders).toBeLessThanOrEqual(options.limit ?? 1);
  expect(releases).toEqual(Array(callers.length * TURNS).fill(true));
}
