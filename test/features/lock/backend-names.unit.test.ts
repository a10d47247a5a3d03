import { describe, expect, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { durableObject } from "../../../adapters/durable-object.ts";
import { memory } from "../../../adapters/memory.ts";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { rejection } from "../../support/outcome.ts";

type Respond = () => Promise<never>;

const BACKENDS: [name: string, over: (respond: Respond) => Transport][] = [
  ["the database", (query) => database({ query })],
  ["MongoDB", (command) => mongodb({ command })],
  ["the Durable Object", (fetch) => durableObject({ idFromName: () => ({}), get: () => ({ fetch }) })],
];

const CALLS: ((locks: Locks) => Promise<unknown>)[] = [
  (locks) => locks.acquire("a"),
  (locks) => locks.query("a"),
  (locks) => locks.list()[Symbol.asyncIterator]().next(),
  (locks) => locks.forceRelease("a"),
  (locks) => locks.restore({ name: "a", token: "t".repeat(23), fence: 1 } as never).verify(),
  (locks) => singleFlight(locks, "a", { keep: 0 }, () => {}),
];

const silent: Respond = () => new Promise(() => {});
const failing = (message: string) => () => Promise.reject(new Error(message));

async function messageOf(backend: Parameters<typeof createLocks>[0], call = CALLS[0]): Promise<string> {
  const clock = virtualClock();
  const locks = createLocks(backend, { clock, wait: 0 });
  return Object(await clock.runUntilSettled(rejection(call?.(locks) as Promise<unknown>))).message;
}

describe.each(BACKENDS)("the errors of %s name it, and not Redis", (name, over) => {
  function injected(fault: "fail" | "hang"): Transport {
    const network = faulty(over(silent));
    network.next(fault, { times: Infinity });
    return network;
  }

  test.each([
    ["a timeout", () => injected("hang")],
    ["an injected fault", () => injected("fail")],
    ["an error that reads like one from Redis", () => over(failing("MOVED 1 to another place"))],
    ["a quorum", () => quorum([1, 2, 3].map(() => injected("hang")))],
  ])("%s", async (_, backend) => {
    for (const call of CALLS) {
      const message = await messageOf(backend(), call);
      expect(message).toContain(name);
      expect(message).not.toContain("Redis");
    }
  });
});

test("a quorum of different backends is not named after one of them", async () => {
  const servers = BACKENDS.map(([, over]) => over(failing("down")));
  expect(await messageOf(quorum(servers))).toMatch(/on the quorum: 2 of 3 servers failed/);
});

test("a custom adapter with its own name still gets the advice for Redis's errors", async () => {
  const valkey = { ...memory(), server: "Valkey", eval: failing("WRONGPASS invalid password") };
  expect(await messageOf(valkey)).toMatch(/on Valkey: WRONGPASS.*Check the password/);
});
