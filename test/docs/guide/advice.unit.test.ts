/** Checks what the manual says about a release during an outage, and about the order of decorators. */
import { expect, test } from "vitest";
import { locked } from "../../../src/decorators.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

test.each([
  { call: "await lease.release()", seconds: 30 },
  { call: "await lease[Symbol.asyncDispose]()", seconds: 5 },
])("during an outage, $call takes about $seconds seconds", async ({ call, seconds }) => {
  const app = new SimulatedApp();
  const outage = () => app.outage(600_000);

  const instance = await app.run(`const lease = await locks.acquire("x"); outage(); ${call};`, { outage }, 0);
  await app.clock.advance((seconds - 1) * 1000);
  expect(instance.state).toBe("running");

  await app.clock.advance(2000);
  expect(instance.state).not.toBe("running");
});

type Method = () => Promise<boolean>;

/** Defines a method that reports whether its lock is held. The decorators are listed from top to bottom. */
function defineMethod(order: ("@callable" | "@locked")[]) {
  const { locks, clock } = virtualLocks();
  const registered = new WeakSet<Method>();
  const context = { kind: "method", name: "book" } as ClassMethodDecoratorContext<unknown, Method>;

  const decorators = {
    "@locked": (method: Method) => locked({ name: "calendar", locks })(method, context),
    // Like `@callable()` in Cloudflare's Agents SDK, this registers the function itself.
    "@callable": (method: Method) => {
      registered.add(method);
      return method;
    },
  };
  const isHeld: Method = async () => (await locks.query("calendar")).held;
  const method = order.reduceRight((decorated, name) => decorators[name](decorated), isHeld);

  return { isRegistered: registered.has(method), call: () => clock.runUntilSettled(method()) };
}

test("a decorator above @locked registers the method that holds the lock", async () => {
  const { isRegistered, call } = defineMethod(["@callable", "@locked"]);

  expect(isRegistered).toBe(true);
  expect(await call()).toBe(true);
});

test("@locked hides a method from a decorator below it that registers the function", () => {
  expect(defineMethod(["@locked", "@callable"]).isRegistered).toBe(false);
});
