// Locks and waiters while their object is evicted, redeployed, restarted or left unused.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { useClientWorkers } from "../../support/cloudflare/client-workers.ts";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";
import { seededRandom } from "../../support/random/random.ts";

const fixture = objectFixture();
const LONG = { ttl: "10m", wait: "10m" } as const;

/** Sets up a holder and an idle waiter for a lock. */
async function contended(name: string) {
  const { value: lease } = await fixture.sendOrder({ do: "acquire", name, options: LONG });
  const waiter = fixture.sendOrder({ do: "acquire", name, options: LONG });
  await fixture.subscribed(name);
  return { lease, waiter };
}

/**
 * An eviction that coincides with a waiter's reconnect can fail after 30 s with "it still has active references", and
 * Miniflare blocks this process until then. So a test that needs it to succeed first waits until its waiters are idle.
 */
const evict = (name: string, webSockets: "close" | "hibernate") =>
  fixture.miniflare.unsafeEvictDurableObject("worker", "LocksObject", { name: `lock:${name}`, webSockets });

test.each(["hibernate", "close"] as const)(
  "an evicted object (sockets: %s) keeps its holder and its waiters",
  async (sockets) => {
    const name = `evicted-${sockets}`;
    const { lease, waiter } = await contended(name);
    await evict(name, sockets);
    if (sockets === "close") await fixture.subscribed(name, 2);
    expect((await fixture.sendOrder({ do: "verify", name, lease })).value).toBe(true);
    await evict(name, sockets);
    expect((await fixture.sendOrder({ do: "release", name, lease })).value).toBe(true);
    const { value: next } = await waiter;
    expect(next.fence).toBeGreaterThan(lease.fence);
    expect((await fixture.sendOrder({ do: "verify", name, lease: next })).value).toBe(true);
  },
);

test("a waiter whose socket is closed by a deployment keeps its position, and is notified on a new socket", async () => {
  const name = "cut";
  const { lease, waiter } = await contended(name);
  await evict(name, "close");
  const later = fixture.sendOrder({ do: "acquire", name, options: LONG });
  // The first waiter subscribes twice, and the later one once.
  await fixture.subscribed(name, 3);
  await fixture.sendOrder({ do: "release", name, lease });
  const { value: next, asked } = await waiter;
  expect(asked.filter((operation) => operation === "listen/1")).toHaveLength(2);
  await fixture.sendOrder({ do: "release", name, lease: next });
  expect((await later).value.fence).toBeGreaterThan(next.fence);
});

test("repeated evictions preserve mutual exclusion, and every caller gets its turns", async () => {
  const name = "crowd";
  let over = false;
  const crowd = fixture.sendOrder({ do: "crowd", name, callers: 10, options: { wait: "10m" } }).finally(() => {
    over = true;
  });
  for (let times = 0; !over; times++) {
    // Eviction fails while the object is not running.
    await evict(name, times % 3 ? "hibernate" : "close").catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  const { value, error } = await crowd;
  expect(error).toBeUndefined();
  expect(value.most).toBe(1);
  expect(value.fences).toHaveLength(100);
  expect(value.fences).toEqual([...new Set(value.fences)].sort());
});

test("an unused object clears its storage", async () => {
  const name = "unused";
  const stored = async () => (await fixture.sendOrder({ do: "stored", name })).value;
  const early = 300_000;
  await fixture.sendOrder({ do: "clock", name, ahead: -early });
  try {
    // With `fence: false`, no record outlives the lock.
    const { value: lease } = await fixture.sendOrder({ do: "acquire", name, options: { ttl: "1s", fence: false } });
    expect(lease.token).toBeTypeOf("string");
    const { entries, alarm } = await stored();
    expect(entries).toEqual([[`lock:${name}`, [lease.token, expect.any(Number)]]]);
    expect(alarm).toBe(entries[0][1][1] + early);
  } finally {
    await fixture.sendOrder({ do: "clock", name });
  }
  await expect.poll(async () => (await stored()).entries.length, { timeout: 60_000 }).toBeFalsy();
  expect(await stored()).toEqual({ entries: [], alarm: null });
});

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

const open = useClientWorkers("today");
const callers = (length: number) => Array.from({ length }, (_, index) => `visitor ${index}`);

describe("with `waitUntil: ctx`", () => {
  test("a computation continues after its client disconnects, and the next client gets the result", async () => {
    const page = open({ call: "singleFlight", name: "token" });
    const first = page.sendRequest("first");
    await page.reached("began", "first");
    first.leave();
    await page.reached("left", "first");
    const next = page.sendRequest("next");
    await page.waiting("next");
    await page.finish();
    expect(await next.answer).toMatchObject({ result: "first" });
    expect(await page.query()).toMatchObject({ held: false });
  });

  test("a waiter whose client reloads the page still acquires and releases the lock", async () => {
    const page = open({ call: "request", name: "reload" });
    page.sendRequest("holder");
    await page.reached("began", "holder");
    const waiter = page.sendRequest("waiter", { takes: 200 });
    await page.waiting("waiter");
    waiter.leave();
    await page.reached("left", "waiter");
    const reloaded = page.sendRequest("reloaded");
    await page.waiting("reloaded");
    await page.finish();
    expect(await reloaded.answer).toMatchObject({ result: "reloaded" });
    expect((await page.steps()).finished).toEqual(["holder", "waiter", "reloaded"]);
  });

  test.each([
    { signal: false, waiters: "stay in the queue", places: 3 },
    { signal: true, waiters: "leave the queue on `request.signal`", places: 0 },
  ])("an invoice is charged once despite four reloads; waiters $waiters", async ({ signal, places }) => {
    const page = open({ call: "charge", name: `invoice ${signal}` });
    for (const caller of ["first", ...callers(3)]) {
      const { leave } = page.sendRequest(caller, { signal });
      await (caller === "first" ? page.reached("began", caller) : page.waiting(caller));
      leave();
      await page.reached("left", caller);
    }
    await expect
      .poll(async () => (await page.query()).waiting ?? 0, { message: `the queue does not have ${places} waiters` })
      .toBe(places);
    const last = page.sendRequest("last", { signal });
    await page.waiting("last");
    await page.finish();
    expect(await last.answer).toMatchObject({ result: "first" });
    expect((await page.steps()).began).toEqual(["first"]);
    expect(await page.query()).toMatchObject({ held: false });
  });

  test.each([1, 2, 3])(
    "one computation serves all remaining clients when others disconnect at random: seed %i",
    async (seed) => {
      const random = seededRandom(seed);
      const page = open({ call: "singleFlight", name: `random ${seed}` });
      const plans = callers(30).map((caller, index) => ({
        caller,
        arrives: index * 10 + random() * 10,
        // The first clients always disconnect, because one of them runs the computation.
        stays: index < 5 || random() < 0.5 ? random() * 100 : Infinity,
        signal: random() < 0.5,
      }));
      const replies = await Promise.all(
        plans.map(async ({ caller, arrives, stays, signal }) => {
          await sleep(arrives);
          const { answer, leave } = page.sendRequest(caller, { signal, takes: 250 });
          if (stays === Infinity) return [await answer];
          await page.reached("arrived", caller);
          await sleep(stays);
          leave();
          return [];
        }),
      );
      await page.reached("settled", ...callers(30));
      const { began } = await page.steps();
      expect(began).toHaveLength(1);
      expect(new Set(replies.flat().map(({ result, error }) => result ?? error))).toEqual(new Set(began));
      expect(await page.query()).toMatchObject({ held: false });
    },
  );
});

test("100 singleFlight waiters stay out of the wait queue, and each needs one more request for the result", async () => {
  const page = open({ call: "singleFlight", name: "crowd" });
  page.sendRequest("first");
  await page.reached("began", "first");
  const crowd = callers(100).map((caller) => page.sendRequest(caller, { polls: false }).answer);
  await page.waiting(...callers(100));
  expect((await page.query()).waiting ?? 0).toBe(0);
  await page.finish();
  const sent = ["flight-acquire/1", "listen/1", "flight-acquire/1", "flight-acquire/1"];
  for (const reply of await Promise.all(crowd)) expect(reply).toEqual({ result: "first", sent, failures: [] });
  expect(await page.query()).toMatchObject({ held: false });
});

test("a result that is too large causes a `failed` event, and a waiter computes again", async () => {
  const page = open({ call: "singleFlight", name: "large" });
  const large = page.sendRequest("large", { length: 9_000_000 });
  await page.reached("began", "large");
  const waiter = page.sendRequest("waiter");
  await page.waiting("waiter");
  await page.finish();
  expect(await large.answer).toMatchObject({
    result: "large",
    failures: [expect.stringMatching(/store the result.* a smaller result\.$/)],
  });
  expect(await waiter.answer).toMatchObject({ result: "waiter", failures: [] });
});
