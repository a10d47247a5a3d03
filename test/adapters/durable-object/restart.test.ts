import { expect, test } from "vitest";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";

const fixture = objectFixture();

test("locks, fencing tokens and the wait queue survive when workerd is killed", async () => {
  const name = "restarted";
  const options = { ttl: "10m", wait: "10m" } as const;
  const { value: first } = await fixture.sendOrder({ do: "acquire", name, options });
  const { value: second } = await fixture.sendOrder({ do: "acquire", name: "other", options });
  // This waiter's Worker dies with workerd, which leaves an abandoned queue entry.
  const lost = fixture.sendOrder({ do: "acquire", name, options }).catch(() => "gone");
  await expect.poll(async () => (await fixture.sendOrder({ do: "query", name })).value.waiting).toBe(1);
  await fixture.restart();
  await lost;

  expect((await fixture.sendOrder({ do: "verify", name, lease: first })).value).toBe(true);
  expect((await fixture.sendOrder({ do: "verify", name: "other", lease: second })).value).toBe(true);
  const next = fixture.sendOrder({ do: "acquire", name, options });
  expect((await fixture.sendOrder({ do: "release", name, lease: first })).value).toBe(true);
  expect((await next).value.fence).toBeGreaterThan(first.fence);
  await fixture.sendOrder({ do: "release", name: "other", lease: second });
  expect((await fixture.sendOrder({ do: "acquire", name: "other", options })).value.fence).toBeGreaterThan(
    second.fence,
  );
});

test("a vanished waiter does not block later waiters when the lock expires", async () => {
  const name = "vanished";
  await fixture.sendOrder({ do: "acquire", name, options: { ttl: "8s" } });
  const lost = fixture.sendOrder({ do: "acquire", name, options: { wait: "10m" } }).catch(() => "gone");
  await expect.poll(async () => (await fixture.sendOrder({ do: "query", name })).value.waiting).toBe(1);
  await fixture.restart();
  await lost;
  // Without a notification, this waiter would only retry after 30 s.
  const { error, asked } = await fixture.sendOrder({ do: "acquire", name, options: { wait: "28s" } });
  expect(error, asked.join()).toBeUndefined();
});
