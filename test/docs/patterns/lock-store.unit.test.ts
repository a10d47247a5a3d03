/** Tests examples/patterns/lock-store.ts, with each call in a different process. */
import { expect, test } from "vitest";
import { Fleet } from "../../support/manual/fleet.ts";
import { exampleFileBody } from "../../support/manual/samples.ts";
import { MINUTE } from "../recipes/service.ts";

const SOURCE = exampleFileBody("patterns/lock-store.ts");

const isHeld = async (fleet: Fleet) => (await fleet.run('return (await locks.query("job")).held;')).value;

/** Makes the call in a new process, which is then deployed. Resolves to its result or its error. */
async function call(fleet: Fleet, method: string, ...args: unknown[]): Promise<unknown> {
  const instance = await fleet.run(`${SOURCE}return lockStore(locks).${method}(...args);`, { args });
  instance.close();
  await fleet.clock.advance(30_000);
  return instance.state === "ended" ? instance.value : instance.state;
}

test("any process can extend and release, and a deploy releases nothing", async () => {
  const fleet = new Fleet();
  const token = await call(fleet, "acquire", "job", MINUTE);
  expect(await call(fleet, "extend", "job", token, 5 * MINUTE)).toBe(true);
  expect(await call(fleet, "acquire", "job", MINUTE)).toBeNull();
  expect(await call(fleet, "release", "job", token)).toBe(true);
  expect(await isHeld(fleet)).toBe(false);
  expect(fleet.events).not.toContain("lost");
});

test("nothing renews the lock, and its old token cannot touch the next holder's", async () => {
  const fleet = new Fleet();
  const stale = await call(fleet, "acquire", "job", 500);
  expect(await call(fleet, "acquire", "job", 24 * 60 * MINUTE)).toEqual(expect.any(String));
  expect(await call(fleet, "extend", "job", stale, MINUTE)).toBe(false);
  expect(await call(fleet, "release", "job", stale)).toBe(false);
  expect(await isHeld(fleet)).toBe(true);
});

test("an outage is not mistaken for a lost lock", async () => {
  const fleet = new Fleet();
  const token = await call(fleet, "acquire", "job", 5 * MINUTE);
  fleet.outage(MINUTE);
  const code = `${SOURCE}return lockStore(locks).extend("job", token, 1000);`;
  expect((await fleet.run(code, { token }, 30_000)).state).toMatchObject({ code: "BACKEND" });
});
