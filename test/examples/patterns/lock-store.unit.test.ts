/** Tests examples/patterns/lock-store.ts, with each call in a different process. */
import { expect, test } from "vitest";
import { exampleFileBody } from "../../support/docs/samples.ts";
import { MINUTE } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const SOURCE = exampleFileBody("patterns/lock-store.ts");

const isHeld = async (app: SimulatedApp) => (await app.run('return (await locks.query("job")).held;')).value;

/** Makes the call in a new process, which is then deployed. Resolves to its result or its error. */
async function call(app: SimulatedApp, method: string, ...args: unknown[]): Promise<unknown> {
  const instance = await app.run(`${SOURCE}return lockStore(locks).${method}(...args);`, { args });
  instance.close();
  await app.clock.advance(30_000);
  return instance.state === "ended" ? instance.value : instance.state;
}

test("any process can extend and release, and a deploy releases nothing", async () => {
  const app = new SimulatedApp();
  const token = await call(app, "acquire", "job", MINUTE);
  expect(await call(app, "extend", "job", token, 5 * MINUTE)).toBe(true);
  expect(await call(app, "acquire", "job", MINUTE)).toBeNull();
  expect(await call(app, "release", "job", token)).toBe(true);
  expect(await isHeld(app)).toBe(false);
  expect(app.events).not.toContain("lost");
});

test("nothing renews the lock, and its old token cannot touch the next holder's", async () => {
  const app = new SimulatedApp();
  const stale = await call(app, "acquire", "job", 500);
  expect(await call(app, "acquire", "job", 24 * 60 * MINUTE)).toEqual(expect.any(String));
  expect(await call(app, "extend", "job", stale, MINUTE)).toBe(false);
  expect(await call(app, "release", "job", stale)).toBe(false);
  expect(await isHeld(app)).toBe(true);
});

test("an outage is not mistaken for a lost lock", async () => {
  const app = new SimulatedApp();
  const token = await call(app, "acquire", "job", 5 * MINUTE);
  app.outage(MINUTE);
  const code = `${SOURCE}return lockStore(locks).extend("job", token, 1000);`;
  expect((await app.run(code, { token }, 30_000)).state).toMatchObject({ code: "BACKEND" });
});

test("in an outage, a release rejects after one commandTimeout, whatever the lock's TTL", async () => {
  const app = new SimulatedApp();
  const token = await call(app, "acquire", "job", 10 * MINUTE);
  app.outage(5 * MINUTE);

  const instance = await app.run(`${SOURCE}return lockStore(locks).release("job", token);`, { token }, 4000);
  expect(instance.state).toBe("running");

  await app.clock.advance(2000);
  expect(instance.state).toMatchObject({ code: "BACKEND" });
});
