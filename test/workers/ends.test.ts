import { describe, expect, test } from "vitest";
import type { TestLock } from "../support/redis/lock-inspector.ts";
import { until } from "../support/until.ts";
import type { Order } from "./entries/routes.ts";
import { edgeFixture, isRelease, sleep } from "./support/fixture.ts";
import type { Answer } from "./support/isolate.ts";

const fixture = edgeFixture();
const retry = { min: 5, max: 30 };
const send = (route: string, order: Order): Promise<Answer> => fixture.isolate.send(route, order).answer;
const releases = (lock: TestLock) => fixture.sent(lock).filter(({ command }) => isRelease(command)).length;

/** Asserts that a later request in the same isolate can acquire the lock through the same `locks`. */
async function nextGetsIt({ name }: TestLock): Promise<void> {
  const { error } = await send("hold", { name, options: { wait: "30s", retry } });
  expect(error).toBeUndefined();
  expect((await fixture.isolate.log()).filter((line) => line.startsWith("unhandled"))).toEqual([]);
}

/** Waits until no more requests arrive for this lock. */
async function silence(lock: TestLock): Promise<void> {
  let before = -1;
  await until(async () => {
    const sent = fixture.sent(lock).length;
    const silent = sent === before;
    before = sent;
    if (!silent) await sleep(500);
    return silent;
  }, "it goes on");
}

describe.concurrent("when the client disconnects", () => {
  test("during a wait, the wait stops and leaves nothing behind", async ({ expect }) => {
    const lock = fixture.rest.fresh();
    await fixture.rest.redis.send("SET", lock.key, "somebody else", "PX", "600000");
    const gone = fixture.isolate.send("hold", { name: lock.name, options: { wait: "10m", retry } });
    await expect.poll(() => fixture.sent(lock).length, { message: "it does not wait" }).toBeGreaterThan(2);
    gone.leave();
    await silence(lock);
    expect(releases(lock)).toBe(0);
    await fixture.rest.redis.send("DEL", lock.key);
    await nextGetsIt(lock);
  });

  test("while the lock is held, no release or renewal follows and the TTL frees the lock", async () => {
    const lock = fixture.rest.fresh();
    const gone = fixture.isolate.send("hold", { name: lock.name, hold: 60_000, options: { ttl: "9s" } });
    await fixture.held(lock);
    gone.leave();
    await fixture.free(lock);
    expect(fixture.sent(lock)).toHaveLength(1);
    await nextGetsIt(lock);
  });

  test("while the lock is held with `waitUntil`, the work continues and releases the lock", async () => {
    const lock = fixture.rest.fresh();
    const order = { name: lock.name, hold: 1000, options: { ttl: "10m" }, waitUntil: true };
    const gone = fixture.isolate.send("hold", order);
    await fixture.held(lock);
    gone.leave();
    await fixture.free(lock);
    await nextGetsIt(lock);
  });

  test("while an acquire or a release is in flight, Redis executes it anyway", async () => {
    for (const released of [false, true]) {
      const lock = fixture.rest.fresh();
      const when = (command: string[]) => lock.about(command) && isRelease(command) === released;
      const fault = fixture.rest.server.faults.next("hold", { when });
      const gone = fixture.isolate.send("hold", { name: lock.name, options: { ttl: released ? "10m" : "8s" } });
      await fault.hit;
      gone.leave();
      await sleep(200);
      fault.release();
      await fault.done;
      expect((await fixture.rest.holder(lock)) === null).toBe(released);
      expect(releases(lock)).toBe(released ? 1 : 0);
      // A lock that was granted to an abandoned request is freed by its TTL.
      await nextGetsIt(lock);
    }
  });

  test("in thirty requests at any point of a wait, a hold or a release, a later request does not hang", async () => {
    const lock = fixture.rest.fresh();
    const options = { ttl: "1500ms", wait: "20s", retry };
    const calls = Array.from({ length: 30 }, (_, i) =>
      fixture.isolate.send("hold", { name: lock.name, hold: 10, options, waitUntil: i % 2 === 0 }),
    );
    for (const [i, each] of calls.entries()) {
      await sleep(3 * (i % 7));
      each.leave();
    }
    await nextGetsIt(lock);
  });

  test("during a single-flight computation, the other callers send their own requests and get a result", async ({
    expect,
  }) => {
    const { name, about } = fixture.rest.fresh();
    // The next computation must not lose its lock if workerd stalls.
    const order = { name, hold: 1000, options: { ttl: "8s", wait: "1m", retry } };
    const first = fixture.isolate.send("flight", order);
    await expect
      .poll(async () => (await fixture.isolate.log()).includes(`computing ${name}`), { message: "nobody computes" })
      .toBe(true);
    const others = [1, 2, 3].map(() => send("flight", order));
    const asked = () => fixture.rest.server.requests.filter(({ command }) => about(command)).length;
    await expect
      .poll(() => asked(), { message: "they wait for a promise of another request" })
      .toBeGreaterThanOrEqual(4);
    first.leave();
    expect(await Promise.all(others)).toEqual(Array(3).fill({ value: { made: name, nth: expect.any(Number) } }));
  });
});

describe.concurrent("when a request ends", () => {
  test.for([true, false])(
    "during a cleanup, the cleanup continues only if it was passed to waitUntil (%s)",
    async (waitUntil, { expect }) => {
      const lock = fixture.rest.fresh();
      const { faults } = fixture.rest.server;
      // The lock is granted but the reply is lost, so the call fails. Dropped releases then prolong the cleanup.
      faults.next("stall", { executed: true, when: (command) => lock.about(command) && !isRelease(command) });
      faults.next("dropRequest", { times: 4, when: (command) => lock.about(command) && isRelease(command) });
      const options = { wait: 0, ttl: waitUntil ? "10m" : "9s", commandTimeout: 1000 };
      const { error } = await send("hold", { name: lock.name, options, waitUntil });
      expect(error?.code).toBe("BACKEND");
      if (waitUntil) {
        // The lock is also free for as long as the server has not executed the acquire.
        await expect.poll(() => releases(lock), { message: "the cleanup stopped" }).toBeGreaterThan(4);
        await fixture.free(lock);
      } else {
        await silence(lock);
      }
      expect(releases(lock) > 4).toBe(waitUntil);
      await nextGetsIt(lock);
    },
  );

  test("with a lease, renewal stops, but another request can verify the lease and see it expire", async () => {
    const lock = fixture.rest.fresh();
    await send("take", { name: lock.name, options: { ttl: "9s", renew: true } });
    expect(await send("verifyLeft", { name: lock.name })).toEqual({ value: true });
    expect(await send("heldLeft", { name: lock.name })).toEqual({ value: true });
    await fixture.free(lock);
    expect(fixture.sent(lock)).toHaveLength(2);
    expect(await send("heldLeft", { name: lock.name })).toEqual({ value: false });
    expect(await send("releaseLeft", { name: lock.name })).toEqual({ value: false });
  });
});

// This must run last and on its own, because closed locks stay closed.
test("close() in another request ends waits and leases, even those whose request has ended", async () => {
  const [left, cut, busy, held] = [1, 2, 3, 4].map(() => fixture.rest.fresh()) as [
    TestLock,
    TestLock,
    TestLock,
    TestLock,
  ];
  const options = { ttl: "10m", commandTimeout: 1000 };
  for (const { name } of [left, cut]) await send("take", { name, options });
  // Start a verify() that is abandoned when its request ends.
  const fault = fixture.rest.server.faults.next("stall", { when: cut.about });
  const verifying = send("verifyLeftAndEnd", { name: cut.name });
  await fault.done;
  await send("allowEnd", {});
  await verifying;
  await fixture.rest.redis.send("SET", busy.key, "somebody else", "PX", "60000");
  const waiting = send("hold", { name: busy.name, options: { wait: "10m", retry } });
  const holding = send("hold", { name: held.name, hold: 5000, options });
  await expect.poll(() => fixture.sent(busy).length, { message: "it does not wait" }).toBeGreaterThan(2);
  await fixture.held(held);

  expect(await send("close", { options })).toEqual({ value: "closed" });
  expect(await waiting).toMatchObject({ error: { code: "CLOSED" } });
  expect(await holding).toMatchObject({ error: { code: "LOST", reason: "closed" } });
  expect(await fixture.rest.holder(held)).toBeNull();

  for (const lock of [left, cut]) {
    expect(await send("heldLeft", { name: lock.name })).toEqual({ value: false });
    expect(await fixture.rest.holder(lock)).not.toBeNull();
    expect(await send("releaseLeft", { name: lock.name })).toEqual({ value: true });
    expect(await fixture.rest.holder(lock)).toBeNull();
  }
});
