import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type LocksOptions } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { EXPECTED_HISTORIES, runElections } from "../../support/election.ts";

test("one candidate at a time leads in memory", async () => {
  const store = memory();
  const open = (options: LocksOptions) => createLocks(store, options);

  expect(await runElections({ lead, open })).toEqual(EXPECTED_HISTORIES);
});
