import { expect, test } from "vitest";
import { virtualLocks } from "../../support/virtual-locks.ts";

test("list() queries several locks at a time, and yields each held one once", async () => {
  const { clock, locks, rival, network } = virtualLocks();
  const names = Array.from({ length: 100 }, (_, index) => `${index}`);
  for (const name of names) await rival.acquire(name);
  network.treat = () => ({ answers: 10 });
  const listed: string[] = [];
  const began = clock.monotonic();
  await clock.runUntilSettled(
    (async () => {
      for await (const { name } of locks.list()) listed.push(name);
    })(),
  );
  expect(listed).toEqual(names);
  // One scan, and seven batches of up to 16.
  expect(clock.monotonic() - began).toBe(80);
});
