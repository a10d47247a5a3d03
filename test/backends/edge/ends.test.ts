import { describe, expect, test } from "vitest";
import type { Subject } from "../../support/key-ring.ts";
import { until } from "../../support/redis-process.ts";
import { edgeBench, isRelease, sleep } from "./support/bench.ts";
import type { Answer } from "./support/isolate.ts";
import type { Order } from "./workers/routes.ts";

const bench = edgeBench();
const retry = { min: 5, max: 30 };
const send = (route: string, order: Order): Promise<Answer> => bench.isolate.send(route, order).answer;
const releases = (lock: Subject) => bench.sent(lock).filter(({ command }) => isRelease(command)).length;

/** A later request of the same isolate, on the same `locks`. */
async function nextGetsIt({ name }: Subject): Promise<void> {
  const { error } = await send("hold", { name, options: { wait: "30s", retry } });
  expect(error).toBeUndefined();
  expect((await bench.isolate.log()).filter((line) => line.startsWith("unhandled"))).toEqual([]);
}

/** Waits until no request comes any more. */
async function silence(lock: Subject): Promise<void> {
  let before = -1;
  await until(async () => {
    const sent = bench.sent(lock).length;
    const silent = sent === before;
    before = sent;
    if (!silent) await sleep(500);
    return silent;
  }, "it goes on");
}

describe.concurrent("a client that leaves", () => {
  test("while it waits: the wait ends there and leaves nothing", async () => {
    const lock = bench.rest.fresh();
    await bench.rest.redis.send("SET", lock.key, "somebody else", "PX", "600000");
    const gone = bench.isolate.send("hold", { name: lock.name, options: { wait: "10m", retry } });
    await until(async () => bench.sent(lock).length > 2, "it does not wait");
    gone.leave();
    await silence(lock);
    expect(releases(lock)).toBe(0);
    await bench.rest.redis.send("DEL", lock.key);
    await nextGetsIt(lock);
  });

  test("while it holds: neither release nor renewal follows, and the ttl frees the name", async () => {
    const lock = bench.rest.fresh();
    const gone = bench.isolate.send("hold", { name: lock.name, hold: 60_000, options: { ttl: "9s" } });
    await bench.held(lock);
    gone.leave();
    await bench.free(lock);
    expect(bench.sent(lock)).toHaveLength(1);
    await nextGetsIt(lock);
  });

  test("while it holds, with `waitUntil`: the work goes on and gives the lock back", async () => {
    const lock = bench.rest.fresh();
    const order = { name: lock.name, hold: 1000, options: { ttl: "10m" }, waitUntil: true };
    const gone = bench.isolate.send("hold", order);
    await bench.held(lock);
    gone.leave();
    await bench.free(lock);
    await nextGetsIt(lock);
  });

  test("while its acquire is under way, or its release: Redis executes it all the same", async () => {
    for (const released of [false, true]) {
      const lock = bench.rest.fresh();
      const when = (command: string[]) => lock.about(command) && isRelease(command) === released;
      const fault = bench.rest.server.faults.next("hold", { when });
      const gone = bench.isolate.send("hold", { name: lock.name, options: { ttl: released ? "10m" : "8s" } });
      await fault.hit;
      gone.leave();
      await sleep(200);
      fault.release();
      await fault.done;
      expect((await bench.rest.holder(lock)) === null).toBe(released);
      expect(releases(lock)).toBe(released ? 1 : 0);
      // What was granted to nobody comes free by its ttl.
      await nextGetsIt(lock);
    }
  });

  test("thirty of them, at any point of a wait, a hold or a release: nobody after them hangs", async () => {
    const lock = bench.rest.fresh();
    const options = { ttl: "1500ms", wait: "20s", retry };
    const calls = Array.from({ length: 30 }, (_, i) =>
      bench.isolate.send("hold", { name: lock.name, hold: 10, options, waitUntil: i % 2 === 0 }),
    );
    for (const [i, each] of calls.entries()) {
      await sleep(3 * (i % 7));
      each.leave();
    }
    await nextGetsIt(lock);
  });

  test("while it computes for others: they ask for themselves, and get a result", async () => {
    const { name, about } = bench.rest.fresh();
    const order = { name, hold: 1000, options: { ttl: "2s", retry } };
    const first = bench.isolate.send("flight", order);
    await until(async () => (await bench.isolate.log()).includes(`computing ${name}`), "nobody computes");
    const others = [1, 2, 3].map(() => send("flight", order));
    const asked = () => bench.rest.server.requests.filter(({ command }) => about(command)).length;
    await until(async () => asked() >= 4, "they wait for a promise of another request");
    first.leave();
    expect(await Promise.all(others)).toEqual(Array(3).fill({ value: { made: name, nth: expect.any(Number) } }));
  });
});

describe.concurrent("a request that ends", () => {
  test.each([true, false])(
    "while a clean-up runs: by waitUntil (%s) it goes on, else it stops there",
    async (waitUntil) => {
      const lock = bench.rest.fresh();
      const { faults } = bench.rest.server;
      // Granted and not answered, so that the call ends with an outage; and the clean-up after it takes its time.
      faults.next("stall", { executed: true, when: (command) => lock.about(command) && !isRelease(command) });
      faults.next("dropRequest", { times: 4, when: (command) => lock.about(command) && isRelease(command) });
      const options = { wait: 0, ttl: waitUntil ? "10m" : "9s", commandTimeout: 1000 };
      const { error } = await send("hold", { name: lock.name, options, waitUntil });
      expect(error?.code).toBe("BACKEND");
      if (waitUntil) await bench.free(lock);
      else await silence(lock);
      expect(releases(lock) > 4).toBe(waitUntil);
      await nextGetsIt(lock);
    },
  );

  test("with a lease: nothing renews it, and another request may verify it, and sees its end", async () => {
    const lock = bench.rest.fresh();
    await send("take", { name: lock.name, options: { ttl: "9s", renew: true } });
    expect(await send("verifyLeft", { name: lock.name })).toEqual({ value: true });
    expect(await send("heldLeft", { name: lock.name })).toEqual({ value: true });
    await bench.free(lock);
    expect(bench.sent(lock)).toHaveLength(2);
    expect(await send("heldLeft", { name: lock.name })).toEqual({ value: false });
    expect(await send("releaseLeft", { name: lock.name })).toEqual({ value: false });
  });
});

// Last, and alone: locks that were closed stay closed.
test("close() in another request ends waits and leases, those too whose request has ended", async () => {
  const [left, cut, busy, held] = [1, 2, 3, 4].map(() => bench.rest.fresh()) as [Subject, Subject, Subject, Subject];
  const options = { ttl: "10m", commandTimeout: 1000 };
  for (const { name } of [left, cut]) await send("take", { name, options });
  // A verify() that the end of its request cut off.
  const fault = bench.rest.server.faults.next("stall", { when: cut.about });
  await send("verifyLeftAndEnd", { name: cut.name });
  await fault.done;
  await bench.rest.redis.send("SET", busy.key, "somebody else", "PX", "60000");
  const waiting = send("hold", { name: busy.name, options: { wait: "10m", retry } });
  const holding = send("hold", { name: held.name, hold: 5000, options });
  await until(async () => bench.sent(busy).length > 2, "it does not wait");
  await bench.held(held);

  expect(await send("close", { options })).toEqual({ value: "closed" });
  for (const lock of [left, held]) expect(await bench.rest.holder(lock)).toBeNull();
  expect(await waiting).toMatchObject({ error: { code: "CLOSED" } });
  expect(await holding).toMatchObject({ error: { code: "LOST", reason: "closed" } });
});
