import { expect, test } from "vitest";
import { runWithLostResponses } from "../../support/cloudflare/outage.ts";

test("with maxOutage, a scheduled run happens once although the object's first responses are lost", async () => {
  const outcomes = await runWithLostResponses({ backend: "Durable Object", maxOutage: "20s" });
  expect(outcomes).toEqual(["ran", "skipped", "skipped"]);
});
