import { test } from "vitest";
import { poseAsWorkerd } from "../../support/cloudflare/pose-as-workerd.ts";
import { expectRows } from "../../support/docs/tables.ts";
import { LIMITS, mostRequests, SETUPS } from "./mixed-callers.ts";

test("a Worker behind a service's callers sends as many requests as the manual says", async () => {
  using _workerd = poseAsWorkerd();
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const counts = await Promise.all(LIMITS.map((limit) => mostRequests(setup, limit)));
    rows.push([setup.label, ...counts.map(String)]);
  }

  expectRows("docs/internals/benchmarks.md", rows);
});
