import { test } from "vitest";
import { noUnhandledRejections } from "../../support/outcome.ts";
import { Operator, stepsOf } from "./operator.ts";

noUnhandledRejections();

test.concurrent.for(["Fail over", "Restart each server", "Add a replica", "Remove a replica"])(
  "%j never grants a lock that a replica lacks",
  async (procedure, context) => {
    const operator = await Operator.start(context);

    await operator.follow(stepsOf(procedure));

    await operator.expectSuccess();
  },
);

test.concurrent.for([
  ["primary", "Replace a replica"],
  ["primary", "Remove a replica"],
  ["replica", "Replace a replica"],
  ["replica", "Remove a replica"],
] as const)("if a %s never returns, the rest of %j brings the locks back", async ([role, procedure], context) => {
  const operator = await Operator.start(context);
  await operator.lose(role);

  await operator.follow(stepsOf(procedure).slice(1));

  await operator.expectSuccess();
});
