import { expect, test } from "vitest";
import type { Answer, Order } from "../../support/cloudflare/entries/locks.ts";
import { objectFixture } from "../../support/cloudflare/object-fixture.ts";
import { expectRows } from "../../support/docs/tables.ts";

const PAGE = "docs/reference/costs.md";
const fixture = objectFixture();
const options = { ttl: "10m", wait: "5m" } as const;

/** Uses a lock once before it is measured, because the first use of an object also sets an alarm. */
async function used(name: string): Promise<string> {
  await fixture.sendOrder({ do: "request", name, options });
  return name;
}

async function held(name: string) {
  await used(name);
  return (await fixture.sendOrder({ do: "acquire", name, options })).value;
}

/** The scenarios in docs/reference/costs.md. */
const WAYS: Record<string, () => Promise<Answer>> = {
  "Acquire and release": async () => fixture.sendOrder({ do: "request", name: await used("cycle"), options }),
  "Acquire and release, `fence: false`": async () =>
    fixture.sendOrder({ do: "request", name: await used("unfenced"), options: { ...options, fence: false } }),
  "`tryAcquire` on a held lock": async () => {
    await held("taken");
    return fixture.sendOrder({ do: "try", name: "taken" });
  },
  "Renewal or `extend`": async () => {
    const lease = await held("extended");
    return fixture.sendOrder({ do: "extend", name: "extended", lease });
  },
  "`verify` or `query`": async () => {
    const lease = await held("verified");
    return fixture.sendOrder({ do: "verify", name: "verified", lease });
  },
  "`singleFlight`, cache miss": async () => fixture.sendOrder({ do: "fly", name: await used("flight") }),
  "`singleFlight`, cache hit": async () => {
    await fixture.sendOrder({ do: "fly", name: "found" });
    return fixture.sendOrder({ do: "fly", name: "found" });
  },
  "A wait and the release that ends it": async () => {
    const lease = await held("waited");
    const waiter = fixture.sendOrder({ do: "acquire", name: "waited", options, paused: true });
    await fixture.subscribed("waited");
    const released = await fixture.sendOrder({ do: "release", name: "waited", lease });
    // `written` covers all objects until the waiter has the lock, so it already includes the release.
    const { asked, written } = await waiter;
    return { asked: [...released.asked, ...asked], written };
  },
};

test("each call on Durable Objects costs what docs/reference/costs.md says", async () => {
  const counted: string[][] = [];
  for (const [what, way] of Object.entries(WAYS)) {
    const { asked, written } = await way();
    counted.push([what, `${asked.length}`, `${written}`]);
  }
  expectRows(PAGE, counted);
});

test("a lock that is used once costs what docs/reference/costs.md says, up to the point where its object is empty", async () => {
  const orders: Record<string, Omit<Order, "name">> = {
    "`request`": { do: "request" },
    "`request`, `fence: false`": { do: "request", options: { fence: false } },
    "`request`, `maxHold: Infinity`": { do: "endless" },
    '`singleFlight`, `keep: "30d"`': { do: "fly", keep: "720h" },
  };
  const counted: string[][] = [];
  for (const [name, order] of Object.entries(orders)) {
    const call = await fixture.sendOrder({ ...order, name });
    const { value: life, written } = await fixture.sendOrder({ do: "age", name });
    const [requests, rows] = [call.asked.length + life.alarms, call.written + written];
    const days = life.minutes / (24 * 60);
    const gigabyteMonths = ((1e6 * life.bytes) / 1e9) * (days / 30);
    const price = requests * 0.15 + rows + gigabyteMonths * 0.2;
    const empty = days < 1 ? `${Math.round(life.minutes / 5) * 5} min` : `${Math.round(days)} d`;
    counted.push([name, `${requests}`, `${rows}`, empty, `$${price.toFixed(2)}`]);
    expect(Math.round(life.bytes / 1000)).toBe(12);
  }
  expectRows(PAGE, counted);
});
