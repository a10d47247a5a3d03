import { test } from "vitest";
import { noUnhandledRejections } from "../../support/outcome.ts";
import { Operator, stepsOf } from "./operator.ts";

noUnhandledRejections();

test.concurrent('"Replace a replica" never grants a lock that a replica lacks', async (context) => {
  const operator = await Operator.start(context);

  await operator.follow(stepsOf("Replace a replica"));

  await operator.expectSuccess();
});

test.concurrent('the order for "all" does, because it starts the new replica first', async (context) => {
  const operator = await Operator.start(context);
  const firstStep = stepsOf("Replace or remove a replica").slice(0, 1);

  await operator.follow(firstStep);

  context.expect(await operator.grantsWithoutOneReplica("1m")).toBe(true);
});
