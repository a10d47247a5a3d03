import { test } from "vitest";
import { expectRows } from "../../support/docs/tables.ts";
import { LIMITS, mostRequests, SETUPS } from "./mixed-callers.ts";

test("a Worker behind a service's callers sends as many requests as the manual says", async () => {
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const counts = await Promise.all(LIMITS.map((limit) => mostRequests(setup, limit)));
    rows.push([setup.label, ...counts.map(String)]);
  }

  expectRows("docs/internals/benchmarks.md", rows);
});
