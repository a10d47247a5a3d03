import { test } from "vitest";
import { Operator, PROCEDURES } from "./operator.ts";

test.concurrent.for(["fail over", "restart", "add", "remove"] as const)(
  "%j never grants a lock that a replica lacks",
  async (procedure, context) => {
    const operator = await Operator.start(context);

    await operator.follow(PROCEDURES[procedure]);

    await operator.expectSuccess();
  },
);

test.concurrent.for([
  ["primary", "replace"],
  ["primary", "remove"],
  ["replica", "replace"],
  ["replica", "remove"],
] as const)("if a %s never returns, the rest of %j brings the locks back", async ([role, procedure], context) => {
  const operator = await Operator.start(context);
  await operator.lose(role);

  await operator.follow(PROCEDURES[procedure].slice(1));

  await operator.expectSuccess();
});
