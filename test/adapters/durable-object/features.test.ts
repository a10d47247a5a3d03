// The library's features on objects in workerd. requests.unit.test.ts counts their requests in virtual time.
import { expect, test } from "vitest";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";

const fixture = objectFixture();

test("concurrent callers share one computation, and all get its result", async () => {
  const { value } = await fixture.sendOrder({ do: "fly", name: "token", callers: 10 });
  expect(value).toEqual({ computed: 1, lengths: Array(10).fill(10) });
});

test("a result that is too large to store is not retried, and its caller still gets it", async () => {
  // workerd stores up to 8 MiB, and a character outside Latin-1 takes two bytes.
  const { value, asked } = await fixture.sendOrder({ do: "fly", name: "large", length: 4_300_000 });
  expect(value).toEqual({ computed: 1, lengths: [4_300_000] });
  expect(asked).toEqual(["flight-acquire/1", "line-release-leaving/1", "line-release/1"]);
  expect((await fixture.sendOrder({ do: "fly", name: "large", length: 4_000_000 })).value.lengths).toEqual([4_000_000]);
  expect((await fixture.sendOrder({ do: "fly", name: "large" })).value).toEqual({ computed: 0, lengths: [4_000_000] });
});

test("the Web Locks API works on Durable Objects", async () => {
  expect((await fixture.sendOrder({ do: "platform", name: "tab" })).value).toBe("tab");
});

test("a lock can be queried and force-released", async () => {
  const name = "stuck";
  const { value: lease } = await fixture.sendOrder({ do: "acquire", name, options: { ttl: "10m", owner: "nightly" } });
  expect((await fixture.sendOrder({ do: "query", name })).value).toMatchObject({
    held: true,
    holders: [{ owner: "nightly", fence: lease.fence }],
  });
  expect((await fixture.sendOrder({ do: "force", name })).value).toBe(true);
  expect((await fixture.sendOrder({ do: "query", name })).value.held).toBe(false);
  expect((await fixture.sendOrder({ do: "verify", name, lease })).value).toBe(false);
});

test("list() fails with an error that suggests an alternative", async () => {
  const { error, asked } = await fixture.sendOrder({ do: "list", name: "" });
  expect(error?.message).toMatch(/^Could not list .* on the Durable Object/);
  expect(error?.message).toMatch(/its own Durable Object.*Keep track of your lock names/);
  expect(asked).toEqual([]);
});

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
