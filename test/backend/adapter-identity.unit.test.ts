// An error names the backend that it comes from.
import { describe, expect, test } from "vitest";
import { database } from "../../adapters/database.ts";
import { durableObject } from "../../adapters/durable-object.ts";
import { memory } from "../../adapters/memory.ts";
import { mongodb } from "../../adapters/mongodb.ts";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { faulty, virtualClock } from "../../src/testing.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { listFirst } from "../support/virtual/inspect.ts";

type Respond = () => Promise<never>;
const BACKENDS: [name: string, over: (respond: Respond) => Transport][] = [
  ["the database", (query) => database({ query })],
  ["MongoDB", (command) => mongodb({ command })],
  ["the Durable Object", (fetch) => durableObject({ idFromName: () => ({}), get: () => ({ fetch }) })],
];

const CALLS: Record<string, (locks: Locks) => Promise<unknown>> = {
  acquire: (locks) => locks.acquire("a"),
  query: (locks) => locks.query("a"),
  list: listFirst,
  forceRelease: (locks) => locks.forceRelease("a"),
  verify: (locks) => locks.restore({ name: "a", token: "t".repeat(23), fence: 1 }).verify(),
  singleFlight: (locks) => singleFlight(locks, "a", { keep: 0 }, () => {}),
};

const silent: Respond = () => new Promise(() => {});
const failing = (message: string) => () => Promise.reject(new Error(message));

async function messageOf(backend: Parameters<typeof createLocks>[0], call = CALLS.acquire!): Promise<string> {
  const clock = virtualClock();
  const locks = createLocks(backend, { clock, wait: 0 });
  return Object(await clock.runUntilSettled(rejection(call(locks)))).message;
}

describe.each(BACKENDS)("an error names %s instead of Redis", (name, over) => {
  function withFault(fault: "fail" | "hang"): Transport {
    const network = faulty(over(silent));
    network.next(fault, { times: Infinity });
    return network;
  }

  test.each([
    ["after a timeout", () => withFault("hang")],
    ["after an injected fault", () => withFault("fail")],
    ["after an error that reads like one from Redis", () => over(failing("MOVED 1 to another place"))],
    ["on a quorum", () => quorum([1, 2, 3].map(() => withFault("hang")))],
  ])("%s", async (_, createBackend) => {
    for (const [method, call] of Object.entries(CALLS)) {
      const message = await messageOf(createBackend(), call);

      expect(message, method).toContain(name);
      expect(message, method).not.toContain("Redis");
    }
  });
});

test("a quorum of different backends is not named after one of them", async () => {
  const servers = BACKENDS.map(([, over]) => over(failing("down")));

  expect(await messageOf(quorum(servers))).toMatch(/on the quorum: 2 of 3 servers failed/);
});

test("an adapter with its own name still gets Redis's advice", async () => {
  const valkey = { ...memory(), server: "Valkey", eval: failing("WRONGPASS invalid password") };

  expect(await messageOf(valkey)).toMatch(/on Valkey: WRONGPASS.*Check the password/);
});

// A custom adapter may use the name of an optional member of `Transport` for something else.

/** The messages of an outage, on one such adapter and on a quorum of them. */
async function messagesWith(members: () => object): Promise<string[]> {
  const fail = () => Promise.reject(new Error("connection refused"));
  const adapter = (): Transport => ({ ...members(), set: fail, eval: fail });

  const clock = virtualClock();
  const backends = [adapter(), quorum([adapter(), adapter(), adapter()])];
  const calls = backends.map((backend) => failsWith("BACKEND", createLocks(backend, { clock }).tryAcquire("job")));
  return (await clock.runUntilSettled(Promise.all(calls))).map(({ message }) => message);
}

test.each(["server", "advice", "connection", "redisErrors"])("an adapter's own %s changes no error", async (name) => {
  const expected = await messagesWith(() => ({}));

  expect(await messagesWith(() => ({ [name]: { port: 1 } }))).toEqual(expected);
  expect(await messagesWith(() => ({ [name]() {} }))).toEqual(expected);
});

test("an adapter's own server URL appears without its password", async () => {
  const messages = await messagesWith(() => ({ server: "redis://:hunter2@db.example" }));

  expect(messages.join()).not.toContain("hunter2");
});
