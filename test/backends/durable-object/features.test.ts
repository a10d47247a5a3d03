import { expect, test } from "vitest";
import { objectBench } from "./support/bench.ts";

const bench = objectBench();

test("callers at once make one computation, and all have its result", async () => {
  const { value } = await bench.ask({ do: "fly", name: "token", callers: 10 });
  expect(value).toEqual({ computed: 1, lengths: Array(10).fill(10) });
});

test("a result that is too large for an object is refused at once, and its caller has it all the same", async () => {
  // Outside of Latin-1 a character takes two bytes.
  const { value, asked } = await bench.ask({ do: "fly", name: "large", length: 1_100_000 });
  expect(value).toEqual({ computed: 1, lengths: [1_100_000] });
  expect(asked).toEqual(["flight-acquire/1", "line-release-leaving/1", "line-release/1"]);
  expect((await bench.ask({ do: "fly", name: "large", length: 900_000 })).value.lengths).toEqual([900_000]);
  expect((await bench.ask({ do: "fly", name: "large" })).value).toEqual({ computed: 0, lengths: [900_000] });
});

test("the platform's interface works over objects", async () => {
  expect((await bench.ask({ do: "platform", name: "tab" })).value).toBe("tab");
});

test("a lock can be looked at, and freed by force", async () => {
  const name = "stuck";
  const { value: lease } = await bench.ask({ do: "acquire", name, options: { ttl: "10m", owner: "nightly" } });
  expect((await bench.ask({ do: "query", name })).value).toMatchObject({
    held: true,
    holders: [{ owner: "nightly", fence: lease.fence }],
  });
  expect((await bench.ask({ do: "force", name })).value).toBe(true);
  expect((await bench.ask({ do: "query", name })).value.held).toBe(false);
  expect((await bench.ask({ do: "verify", name, lease })).value).toBe(false);
});

test("list() is refused, and says what to do instead", async () => {
  const { error, asked } = await bench.ask({ do: "list", name: "" });
  expect(error?.message).toMatch(/^Could not list .* on the Durable Object/);
  expect(error?.message).toMatch(/its own Durable Object.*Keep track of your lock names/);
  expect(asked).toEqual([]);
});
