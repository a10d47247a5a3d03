import { test } from "vitest";
import { expectFigures } from "../../support/docs/prose.ts";
import { expectRows } from "../../support/docs/tables.ts";
import { LIMITS, mostRequests, SETUPS } from "./mixed-callers.ts";

test("a Worker behind a service's callers sends as many requests as the manual says", async () => {
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const counts = await Promise.all(LIMITS.map((limit) => mostRequests(setup, limit)));
    rows.push([setup.label, ...counts.map(String)]);
  }

  expectRows("docs/internals/benchmarks.md", rows);
  const most = Math.max(...rows.flatMap(([, ...counts]) => counts.map(Number)));
  expectFigures("docs/upstash-costs.md", [most], "benchmarks.md#a-worker-in-a-wait-queue");
});
