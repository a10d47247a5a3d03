import { expect, test } from "vitest";
import { lendForTransaction } from "../../../adapters/database/postgres/guarded-transactions/pg.ts";

test.each([
  ["COMMIT", true],
  ["/*service='shop'*/ commit", true],
  ["rollback /*service='shop'*/", true],
  ["-- shop\nCOMMIT -- done", true],
  ["-- commit", false],
  ["/* a */ SELECT 1 /* b */ commit", false],
  ["ROLLBACK /* a */ TO SAVEPOINT one", false],
])("whether %j ends a guarded transaction is %s", async (statement, isEnd) => {
  const { lent, hasEnded } = lendForTransaction({ query: async (_: string) => ({}) }, "query");
  await lent.query(statement);
  expect(hasEnded()).toBe(isEnd);
});
