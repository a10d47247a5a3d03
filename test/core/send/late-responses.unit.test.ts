// When a request is repeated on a backend that is slow or refuses it.
import { describe, expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { virtualClock } from "../../../src/testing.ts";
import { failsWith } from "../../support/outcome.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";
import { createTimedLocks } from "../../support/virtual/timed-locks.ts";
import { BLACK_HOLE, wire } from "../../support/virtual/wire.ts";

describe("a rate limit", () => {
  test.each(["HTTP 429: slow down", "Server error (HTTP status 429)", "HTTP error! status: 429", "Too Many Requests"])(
    "delays the next attempt by a second or more: %s",
    async (message) => {
      const { clock, locks, network, secondsOf } = createTimedLocks();
      network.treat = ({ nth }) => (nth === 1 ? { refuses: new Error(message) } : undefined);

      await clock.runUntilSettled(locks.acquire("x"));

      expect(secondsOf("acquire")).toEqual([0, 1]);
    },
  );

  test("leaves a short wait its last attempt, with time for the response", async () => {
    const { clock, locks, network, elapsed } = createTimedLocks(undefined, { wait: 500 });
    network.treat = ({ nth }) => ({ requestDelay: 40, refuses: nth === 1 ? new Error("HTTP 429") : undefined });

    await clock.runUntilSettled(locks.acquire("x"));

    expect(elapsed()).toBe(490);
  });
});

test.each([2, 3])("with %i of three servers down, a waiter sends each about one release per attempt", async (down) => {
  const clock = virtualClock();
  const outage = { refuses: new Error("ECONNRESET") };
  const servers = [0, 1, 2].map((index) => wire(memory({ clock }), clock, () => (index < down ? outage : undefined)));
  let events = 0;
  const locks = createLocks(quorum(servers), { clock, onEvent: () => events++ });

  await clock.runUntilSettled(failsWith("BACKEND", locks.acquire("x", { wait: "3m" })));

  for (const server of servers) expect(server.sent("quorum-release")).toBeLessThan(1.5 * server.sent("quorum-acquire"));
  expect(events).toBeLessThan(30);
});

test("a refused request does not delay the repeat of a later one that is lost", async () => {
  const { clock, locks, network } = virtualLocks();
  const treatments = [{ refuses: new Error("connection refused") }, BLACK_HOLE];
  network.treat = ({ nth }) => treatments[nth - 1];

  expect((await clock.runUntilSettled(locks.acquire("x"))).held).toBe(true);
});
