import { expect, test } from "vitest";
import { runWithLostResponses } from "../../support/cloudflare/outage.ts";

test("with maxOutage, a scheduled run happens once although D1's first responses are lost", async () => {
  const outcomes = await runWithLostResponses({ backend: "D1", maxOutage: "20s" });
  expect(outcomes).toEqual(["ran", "skipped", "skipped"]);
});
