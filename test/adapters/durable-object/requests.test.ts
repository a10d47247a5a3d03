// How waits end in workerd. requests.unit.test.ts counts their requests in virtual time.
import { expect, test } from "vitest";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";

const fixture = objectFixture();

test("a wait times out at any queue position, and leaves the holder alone", async () => {
  const name = "busy";
  const { value: lease } = await fixture.sendOrder({ do: "acquire", name, options: { ttl: "30m" } });
  const options = { wait: "1s", commandTimeout: "1m" } as const;
  const waits = await Promise.all([1, 2, 3].map(() => fixture.sendOrder({ do: "acquire", name, options })));
  expect(waits.map(({ error }) => error?.code)).toEqual(["TIMEOUT", "TIMEOUT", "TIMEOUT"]);
  expect((await fixture.sendOrder({ do: "verify", name, lease })).value).toBe(true);
});

test("a release notifies an idle waiter", async () => {
  const name = "woken";
  const options = { ttl: "5m", wait: "5m" } as const;
  const { value: lease } = await fixture.sendOrder({ do: "acquire", name, options });
  // Its timers never fire, so only a notification can wake it.
  const waiter = fixture.sendOrder({ do: "acquire", name, options, paused: true });
  await fixture.subscribed(name);
  await fixture.sendOrder({ do: "release", name, lease });
  expect((await waiter).value.fence).toBeGreaterThan(lease.fence);
});

test("callers whose computations all fail each get the error", async () => {
  const order = { do: "fail", name: "origin", options: { wait: "1m", commandTimeout: "1m" } } as const;
  const answers = await Promise.all(Array.from({ length: 50 }, () => fixture.sendOrder(order)));
  expect(answers.map(({ error }) => error?.message)).toEqual(Array(50).fill("the origin is down"));
});
