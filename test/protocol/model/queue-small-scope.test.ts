import { describe, expect, test } from "vitest";
import { type Port, portFor } from "../../support/lua/js-scripts.ts";
import { explore } from "./small-scope/explore.ts";
import type { Rules, Scope } from "./small-scope/world.ts";

const [queueAcquire, queueRelease] = [portFor("queue-acquire"), portFor("queue-release")];

/** The first client holds the lock, and the second is queued. */
const held = [
  "queue-acquire of t00 is executed",
  't00 hears "granted" to its queue-acquire',
  "queue-acquire of t10 is executed",
  't10 hears "watch" to its queue-acquire',
];
/** The lock was handed to the second client, but its notification is late. A third in its process has since polled. */
const late = [
  ...held,
  "t00 releases",
  "queue-release of t00 is executed",
  "time passes",
  "queue-acquire of t20 is executed",
  't20 hears "handed" to its queue-acquire',
  "t20 polls",
  "queue-acquire of t20 is executed",
  't20 hears "handed" to its queue-acquire',
];
/** The lock is about to expire, but the second client's queue entry is not. */
const overdue = [...held, "time passes", "t10 polls", "queue-acquire of t10 is executed"];
const apart = ["process-a", "process-b", "process-c"];
const together = ["process-a", "process-b", "process-b"];

const two: Scope = { clients: 2, steps: 6, queue: apart };
const afterLate: Scope = { clients: 3, steps: 7, tries: 2, calm: true, queue: together, after: late };

describe("every interleaving preserves the invariants for callers", { timeout: 300_000 }, () => {
  test.each<[string, Scope]>([
    ["in a queue", { ...two, steps: 5 }],
    ["in a queue, with one holder and one waiter", { ...two, extends: 1, after: held }],
    ["in a fair queue", { clients: 3, steps: 5, fair: true, queue: apart, after: held }],
    ["in a queue, two of them in one process", { clients: 3, steps: 5, queue: together, after: held }],
    ["in a queue, after a late notification", { ...afterLate, steps: 6 }],
  ])("%s", (_, scope) => {
    const { broken, states } = explore(scope);
    expect(broken).toBeUndefined();
    expect(states).toBeGreaterThan(500);
  });
});

/** Variants of the scripts that each omit one rule. */
const withoutQueueCheck: Port = (data, keys, args) => {
  if (data.get(keys[0]) === undefined) data.delete(keys[2]);
  return queueAcquire(data, keys, args);
};
const withoutSpentTokens: Port = (data, keys, args) => {
  const was = data.get(keys[1]) ?? "";
  data.set(keys[1], was.replace(/[.](.{23})/g, ""), 3_600_000);
  return queueAcquire(data, keys, args);
};
const withoutComparison: Port = (data, keys, args) => {
  data.delete(keys[0]);
  return queueRelease(data, keys, args);
};
const withoutEntryRemoval: Port = (data, keys, args) => {
  const [queue, lock] = [data.get(keys[2]), data.get(keys[0])];
  const answer = queueRelease(data, keys, args);
  if (queue !== undefined && data.get(keys[0]) === lock) data.set(keys[2], queue, 60_000);
  return answer;
};

describe("the model checker finds a counterexample without", { timeout: 300_000 }, () => {
  const fair: Scope = { clients: 3, steps: 4, fair: true, queue: apart, after: overdue };
  test.each<[string, Scope, Partial<Rules>, string]>([
    ["the request that a waiter sends when notified", afterLate, { asksWhenWoken: false }, "two clients believe"],
    [
      "the queue check when the lock is free",
      fair,
      { scripts: { "queue-acquire": withoutQueueCheck } },
      "overtook an earlier waiter",
    ],
    ["the record of spent tokens", two, { scripts: { "queue-acquire": withoutSpentTokens } }, "a released token"],
    [
      "the comparison in a release",
      two,
      { scripts: { "queue-release": withoutComparison } },
      "changed another holder's key",
    ],
    [
      "the removal of a queue entry on release",
      two,
      { scripts: { "queue-release": withoutEntryRemoval } },
      "a waiter that left is still queued",
    ],
  ])("%s", (_, scope, rules, property) => {
    const { broken } = explore(scope, rules);
    expect(broken?.property).toMatch(property);
    expect(broken?.history.length).toBeLessThanOrEqual(scope.steps);
  });
});
