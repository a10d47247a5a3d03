import type { Metrics, Task } from "../support/interleave.ts";
import type { QuorumContender } from "./contenders.ts";
import { nameOf } from "./names.ts";
import type { ServerGroup } from "./servers.ts";

export interface OpenTask extends Task {
  close(): Promise<void>;
}

/** Each round acquires and releases one lock. Only the acquisition is timed. */
export async function openTask(contender: QuorumContender, group: ServerGroup, hanging: boolean): Promise<OpenTask> {
  const { acquire, settle, close } = await contender.open(group, hanging);
  const maxRounds = hanging ? contender.maxRoundsWhenHanging : undefined;

  async function runRound(): Promise<Metrics> {
    const startedAt = performance.now();
    const release = await acquire();
    const acquiredAt = performance.now();
    const releasing = release();
    // Do not await the release if it would also take seconds.
    if (maxRounds) releasing.catch(() => {});
    else await releasing;
    await settle();
    return { acquire: acquiredAt - startedAt };
  }

  return {
    name: nameOf(contender.name, hanging),
    row: contender.name,
    runRound,
    ...(maxRounds && { maxRounds }),
    close: async () => close?.(),
  };
}
