/** Workers and their Durable Objects are deployed separately. These tests hang if a waiter is never notified. */
import { describe, expect, test } from "vitest";
import { useClientWorkers } from "../../support/cloudflare/client-workers.ts";
import type { LockRequest } from "../../support/cloudflare/entries/clients.ts";
import { until } from "../../support/until.ts";

const VERSIONS = ["today", "45c962df"] as const;
const open = useClientWorkers(...VERSIONS);

const MIXES = VERSIONS.flatMap((objects) =>
  VERSIONS.flatMap((holder) =>
    [["today"], ["45c962df"], VERSIONS].map((workers) => ({
      objects,
      holder,
      workers,
      waiters: workers.join(" and "),
    })),
  ),
).filter(({ objects, holder, workers }) => [objects, holder, ...workers].includes("today"));

describe.each(MIXES)(
  "objects of $objects, a holder of $holder, waiters of $waiters",
  ({ objects, holder, workers }) => {
    /** Two callers in each Worker wait for the holder. Returns their results and the waiters whose callback ran. */
    async function behind(held: Partial<LockRequest>, call: LockRequest["call"]) {
      const subject = { call, objects, name: JSON.stringify([objects, holder, workers, held, call]) };
      const first = open(subject, holder);
      first.sendRequest("holder", held);
      await first.reached("began", "holder");
      const pages = workers.map((worker) => ({
        page: open(subject, worker),
        callers: [`${worker} 1`, `${worker} 2`],
      }));
      const replies = pages.flatMap(({ page, callers }) =>
        callers.map((each) => page.sendRequest(each, { takes: 5 }).answer),
      );
      for (const { page, callers } of pages) await page.waiting(...callers);
      await first.finish();
      const results = (await Promise.all(replies)).map(({ result, error }) => result ?? error);
      await until(async () => !(await first.query()).held, "the name is not free");
      const steps = await Promise.all(pages.map(({ page }) => page.steps()));
      return { results, worked: steps.flatMap(({ began }) => began).filter((caller) => caller !== "holder") };
    }

    test.concurrent("every waiter gets the holder's single-flight result", async () => {
      const { results, worked } = await behind({}, "singleFlight");
      expect([...new Set(results)]).toEqual(["holder"]);
      expect(worked).toEqual([]);
    });

    test.concurrent.each<[string, Partial<LockRequest>]>([
      ["a single-flight call that fails", { fails: true }],
      ["a result that is too large", { length: 9_000_000 }],
      ["a plain lock", { call: "request" }],
    ])("after %s, one waiter computes the result for all", async (_, held) => {
      const { results, worked } = await behind(held, "singleFlight");
      expect(worked).toHaveLength(1);
      expect([...new Set(results)]).toEqual(worked);
    });

    test.concurrent("after a single-flight call, each waiter for the plain lock gets its turn", async () => {
      const { results, worked } = await behind({ call: "singleFlight" }, "request");
      expect(worked.sort()).toEqual(results.sort());
    });
  },
);
