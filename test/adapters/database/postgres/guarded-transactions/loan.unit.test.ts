import { expect, test } from "vitest";
import { Loan } from "../../../../../adapters/database/postgres/guarded-transactions/loan.ts";

test.each([
  ["COMMIT", true],
  ["/*service='shop'*/ commit", true],
  ["rollback /*service='shop'*/", true],
  ["-- shop\nCOMMIT -- done", true],
  ["-- commit", false],
  ["/* a */ SELECT 1 /* b */ commit", false],
  ["ROLLBACK /* a */ TO SAVEPOINT one", false],
])("whether %j ends a guarded transaction is %s", (statement, isEnd) => {
  expect(new Loan().allows(statement)).toBe(!isEnd);
});
