import { expect, test } from "vitest";
import { searchCache } from "./cached-search.ts";

test.each([
  { servers: 1, count: 150 },
  { servers: 3, count: 50 },
])(
  "on $servers servers, only the source fails a call, and none gets a result from before deleteResult",
  async ({ servers, count }) => {
    const { violations, checkedAnswers } = await searchCache({ from: 1, count }, servers);

    expect(violations).toEqual([]);
    expect(checkedAnswers).toBeGreaterThan(10 * count);
  },
  60_000,
);
