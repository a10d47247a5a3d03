import { expect, test } from "vitest";
import { overloadSuite } from "../../bench/overload/suite.ts";

test("the overload benchmark runs both scenarios, and counts about two commands for a timely call", async () => {
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  const commandsPerCall: number[] = [];
  for await (const { head, rows } of overloadSuite.run(context)) {
    commandsPerCall.push(Number(rows[0]?.[head.indexOf("commands per call")]));
  }
  expect(commandsPerCall.map(Math.ceil)).toEqual([2, 2]);
});
