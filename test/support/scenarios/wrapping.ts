import { equal, ok, rejects, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep } from "../../../src/conformance/time.ts";
import type { Scenario } from "./fixture.ts";

/** `wrap` and `withOptions`. */
export function testWrapping(scenario: Scenario): void {
  scenario(
    "a wrapped function runs under the lock, with the same this and arguments",
    async ({ locks, assertTaken, assertFree }) => {
      const account = {
        balance: 40,
        add: locks.wrap(
          async function (this: { balance: number }, first: number, second: string) {
            await assertTaken("sum", "while the function runs");
            return `${this.balance + first}${second}`;
          },
          { name: "sum" },
        ),
      };

      equal(await account.add(2, "!"), "42!", "what the wrapped function resolves to");
      await assertFree("sum", "after the function");
    },
  );

  scenario("a wrapped function's lock can be named after its arguments", async ({ locks, assertTaken, assertFree }) => {
    const refresh = locks.wrap(
      async (user: number, region: string) => {
        await assertTaken(`token:${user}:${region}`, "while the function runs");
        await assertFree("token:8:eu", "another call's lock");
        return user;
      },
      { name: (user, region) => `token:${user}:${region}`, ttl: "20s" },
    );
    equal(await refresh(7, "eu"), 7, "what the wrapped function resolves to");
  });

  scenario("calls of a wrapped function exclude one another", async ({ locks }) => {
    let inside = 0;
    const once = locks.wrap(
      async () => {
        equal(++inside, 1, "concurrent calls");
        await sleep(30);
        inside--;
      },
      { name: "a", wait: "1m" },
    );
    await Promise.all([once(), once(), once()]);
  });

  scenario("a wrapped function's error is rethrown", async ({ locks, assertFree }) => {
    const error = new Error("the function's");
    const failing = locks.wrap(() => Promise.reject(error), { name: "a" });
    equal(await rejects(failing(), "the wrapped function"), error, "what the wrapped function rejects with");
    await assertFree("a", "after the error");
  });

  scenario("wrap validates its options and the computed name", async ({ locks }) => {
    await rejectsWithCode(
      (async () => locks.wrap(() => {}, { name: "a", ttl: 30 }))(),
      "OPTIONS",
      "wrap() with ttl: 30",
    );
    const nameless = locks.wrap(() => {}, { name: () => "" });
    await rejectsWithCode(nameless(), "OPTIONS", "a wrapped function whose name is empty");
  });

  scenario("withOptions changes the defaults of the same locks", async ({ open, transport, otherLocks }) => {
    const locks = open(transport, { owner: "outer", ttl: "20s" });
    const inner = locks.withOptions({ owner: "inner" });

    const lease = await inner.acquire("a");
    equal(lease.owner, "inner", "the owner");
    ok(lease.remaining() <= 20_000, "the other defaults were not inherited");
    equal(await locks.tryAcquire("a"), null, "tryAcquire() through the parent locks");
    await lease.release();
    await locks.request("b", ({ owner }) => equal(owner, "outer", "the owner of the parent locks"));

    await inner.close();
    await rejectsWithCode(locks.acquire("a"), "CLOSED", "acquire() after either was closed");
    equal((await otherLocks.query("a")).held, false, "held");
  });
}
