// A custom adapter may use the name of an optional member of `Transport` for something else.
import { expect, test } from "vitest";
import { createLocks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { virtualClock } from "../../src/testing.ts";
import { failsWith } from "../support/outcome.ts";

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
