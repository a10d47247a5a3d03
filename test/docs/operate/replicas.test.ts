import { test } from "vitest";
import { Operator, PROCEDURES } from "./operator.ts";

test.concurrent("replacing a replica never grants a lock that a replica lacks", async (context) => {
  const operator = await Operator.start(context);

  await operator.follow(PROCEDURES.replace);

  await operator.expectSuccess();
});

test.concurrent("starting the new replica first does", async (context) => {
  const operator = await Operator.start(context);

  await operator.follow(["start"]);

  context.expect(await operator.grantsWithoutOneReplica("1m")).toBe(true);
});
