// Locks and waiters while their object is evicted, redeployed, restarted or left unused.
import { expect, test } from "vitest";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";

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
