import { describe, expect, test } from "vitest";
import { type Port, portFor } from "../../support/lua/js-scripts.ts";
import { explore } from "./small-scope/explore.ts";
import { type Kind, type Rules, SCOPES, type Scope } from "./small-scope/world.ts";

const [acquire, extend, release] = [portFor("acquire"), portFor("extend"), portFor("release")];

describe("every interleaving preserves the invariants with", { timeout: 300_000 }, () => {
  test.each(Object.entries(SCOPES))("%s", (_, scope) => {
    const { broken, states } = explore(scope);
    expect(broken).toBeUndefined();
    expect(states).toBeGreaterThan(1000);
  });
});

/** Wraps a script so that it first resets the full TTL if the token holds the lock. */
function refreshing(script: Port): Port {
  return (data, keys, args) => {
    if (data.get(keys[0]) === args[0]) data.set(keys[0], args[0] as string, Number(args[1]));
    return script(data, keys, args);
  };
}

/** Variants of the scripts that each omit one rule, with the invariant that breaks and the scope that shows it. */
const WITHOUT: [rule: string, kind: Kind, script: Port, property: string, scope?: Partial<Scope>][] = [
  [
    "the comparison in release",
    "release",
    (data, keys, args) => {
      data.delete(keys[0]);
      return release(data, keys, args);
    },
    "changed another holder's key",
  ],
  [
    "the comparison in extend",
    "extend",
    (data, keys, args) => {
      const value = data.get(keys[0]);
      if (value) data.prolong(keys[0], Number(args[1]));
      return value ? ["held", Number(args[1]), "", "="] : extend(data, keys, args);
    },
    "changed another holder's key",
    { extends: 1 },
  ],
  [
    "the rule that a renewal never recreates the key",
    "extend",
    (data, keys, args) => {
      if (data.get(keys[0]) === undefined) data.set(keys[0], args[0] as string, Number(args[1]));
      return extend(data, keys, args);
    },
    "brought a lease back",
    { extends: 1 },
  ],
  ["the rule that an extend only lengthens", "extend", refreshing(extend), "shortened a TTL", { extends: 2 }],
  ["the rule that a replay does not refresh the TTL", "acquire", refreshing(acquire), "extended a TTL"],
  [
    "the record of spent tokens",
    "release",
    (data, keys, args) => {
      const was = data.get(keys[1]);
      const answer = release(data, keys, args);
      if (was === undefined) data.delete(keys[1]);
      else data.set(keys[1], was, 3_600_000);
      return answer;
    },
    "a released token",
  ],
  [
    "the record of granted tokens",
    "acquire",
    (data, keys, args) => {
      const answer = acquire(data, keys, args);
      const fence = /^\d+/.exec(data.get(keys[1]) ?? "")?.[0];
      if (fence) data.set(keys[1], fence, 3_600_000);
      return answer;
    },
    "a replay changed the fencing token",
  ],
  [
    "the previous fencing token",
    "acquire",
    (data, keys, args) => {
      data.delete(keys[1]);
      return acquire(data, keys, args);
    },
    "a replay changed the fencing token",
  ],
  [
    "the comparison in force",
    "force",
    (data, [lock], [token = "", ttl]) => {
      data.set(lock, token, Number(ttl));
      return ["granted", Number(ttl), String(data.time() + 1e9), "="];
    },
    "force extended a TTL",
    { operator: true },
  ],
  [
    "the rule that a repeated release does not extend minHold",
    "release",
    (data, keys, args) => {
      if (data.get(keys[0]) === `.${args[0]}`) data.set(keys[0], `.${args[0]}`, Number(args[1]));
      return release(data, keys, args);
    },
    "extended a TTL",
    { minHold: 2500 },
  ],
];

describe("the model checker finds a counterexample without", { timeout: 300_000 }, () => {
  test.each<[string, Partial<Rules>, string, Partial<Scope>?]>([
    [
      "deadlines that are counted from before the request",
      { deadlineFrom: "reply" },
      "two clients believe that they hold the lock",
    ],
    [
      "a new token after a cleanup",
      { freshTokens: false },
      "two clients believe that they hold the lock",
      { tries: 2 },
    ],
    ...WITHOUT.map(([rule, kind, script, property, scope]): [string, Partial<Rules>, string, Partial<Scope>?] => [
      rule,
      { scripts: { [kind]: script } },
      property,
      scope,
    ]),
  ])("%s", (_, rules, property, scope) => {
    const { broken } = explore({ clients: 2, steps: 8, ...scope }, rules);
    expect(broken?.property).toMatch(property);
    expect(broken?.history.length).toBeLessThanOrEqual(8);
  });
});
