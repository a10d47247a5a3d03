import { lead } from "holdfast/leader";
import { EXPECTED_HISTORIES, runElections } from "../../../support/election.ts";
import { equal } from "./check.ts";
import { type AddScenario, SLACK } from "./fixture.ts";

export function elections(overRest: AddScenario): void {
  overRest("one candidate at a time leads", async ({ locks, name }) => {
    const histories = await runElections({ lead, open: locks, name });

    equal(JSON.stringify(histories), JSON.stringify(EXPECTED_HISTORIES), "the histories");
  });

  overRest("the runtime's own AbortError does not fail a leader that is stopping", async (lab) => {
    const locks = lab.locks();
    const resignation = new AbortController();

    await lead(locks, lab.name, { signal: resignation.signal }, () => {
      resignation.abort();

      // Work often has a controller of its own, whose reason is not that of the lease's signal.
      const work = new AbortController();
      work.abort();
      work.signal.throwIfAborted();
    });

    await lab.nothingLeft(lab.key, SLACK);
  });
}
