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
