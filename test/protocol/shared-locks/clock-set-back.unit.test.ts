// Shows how an expired permit can return, as "Shared locks" in docs/internals/protocol.md describes.
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type AcquireOptions, createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing/virtual-clock.ts";

/** A permit expires, the `successors` acquire its lock, and the backend's clock is then set back to before the expiry. */
async function afterClockStep(expiring: AcquireOptions, successors: AcquireOptions[]) {
  const clock = virtualClock();
  let setBack = 0;
  const locks = createLocks(memory({ clock: { now: () => clock.now() - setBack } }), {
    clock,
    ttl: "6s",
    renew: false,
  });

  const expired = await locks.acquire("x", { ...expiring, owner: "killed" });
  await clock.advance(8000);
  const holders = await Promise.all(successors.map((options) => locks.acquire("x", options)));
  setBack = 3900;

  return { clock, locks, expired, holders, restored: locks.restore({ name: "x", token: expired.token }) };
}

const READER = { mode: "shared" } as const;
const ONE_OF_TWO = { limit: 2 };

test("query lists an expired reader with the new fencing token, until it expires again", async () => {
  const { clock, locks, expired, holders } = await afterClockStep(READER, [READER]);
  const listed = async () => (await locks.query("x")).holders.find(({ owner }) => owner === "killed");

  expect(holders[0]?.fence).toBeGreaterThan(expired.fence);
  expect(await listed()).toMatchObject({ fence: holders[0]?.fence });

  await clock.advance(2000);
  expect(await listed()).toBeUndefined();
});

test("the lease of an expired permit stays lost", async () => {
  const { expired } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  expect(await expired.verify()).toBe(false);
});

test("restore can revive an expired permit beyond the limit", async () => {
  const { restored, holders } = await afterClockStep(ONE_OF_TWO, [ONE_OF_TWO, ONE_OF_TWO]);

  await restored.extend();

  expect(await Promise.all([restored, ...holders].map((lease) => lease.verify()))).toEqual([true, true, true]);
});

test("restore cannot revive an expired reader alongside a writer", async () => {
  const { restored } = await afterClockStep(READER, [{}]);

  expect(await restored.verify()).toBe(false);
});
