import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { useClientWorkers } from "../../support/cloudflare/client-workers.ts";
import { seededRandom } from "../../support/random/random.ts";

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
