// Three instances in workerd compete for a scheduled run. connection-faults/max-outage.ts covers the other backends.
import { expect, test } from "vitest";
import type { ScheduledRun } from "./entries/max-outage.ts";
import { useWorker } from "./workerd.ts";

const runWithLostResponses = await useWorker<ScheduledRun>("max-outage.ts");

test.for([
  ["D1", "D1"],
  ["the object", "Durable Object"],
] as const)(
  "with maxOutage, a scheduled run happens once although %s's first responses are lost",
  async ([, backend]) => {
    expect(await runWithLostResponses({ backend, maxOutage: "20s" })).toEqual(["ran", "skipped", "skipped"]);
  },
);
