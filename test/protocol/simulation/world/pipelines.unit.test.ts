import { expect, test } from "vitest";
import type { MessageFault, Plan, Take } from "../planner/plan.ts";
import { simulate } from "../run.ts";

const TASK: Take = {
  do: "acquire",
  after: 0,
  name: "a",
  and: ["b", "c"],
  ttl: 3000,
  wait: 5000,
  minHold: 0,
  maxHold: 3000,
  fence: true,
  renew: false,
  maxAttempts: null,
  abortAfter: null,
  uses: [],
  end: "release",
};

/** One call for three names, whose first pipeline has a fault. */
function planWith(fault: Pick<MessageFault, "kind" | "executesFirst">): Plan {
  const clock = { start: 0, offset: 0, rate: 1, late: 0, frozen: false };
  const retry = { min: 50, max: 50 };
  return {
    seed: 1,
    regime: "kept",
    names: ["a", "b", "c"],
    trip: 5,
    servers: [{ offset: 0, rate: 1 }],
    clients: [
      { id: 0, wire: "plain", pipelines: true, readsMany: true, clock, commandTimeout: 200, retry, programs: [[TASK]] },
    ],
    messages: [{ client: 0, store: 0, message: 0, ms: 0, variant: 0.9, ...fault }],
    mishaps: [],
  };
}

test.for([
  ["is lost", { kind: "drop-request" }, 0],
  ["loses its response", { kind: "drop-reply" }, 3],
  ["is cut off after the script", { kind: "reset-before", executesFirst: 1 }, 3],
  ["is refused after the script", { kind: "out-of-memory", executesFirst: 1 }, 0],
] as const)("a call recognizes its own grants after a pipeline that %s", async ([, fault, replays]) => {
  const { violations, tally } = await simulate(planWith(fault));

  expect(violations).toEqual([]);
  expect(tally.get("call: granted")).toBe(1);
  expect(tally.get("list-acquire: granted, replayed") ?? 0).toBe(replays);
});
