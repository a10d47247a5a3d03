import { afterAll, describe, expect, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { Clients, type Kind } from "../../../support/drivers/sql-clients.ts";
import { fullSuite } from "../../../support/scenarios/on-sources.ts";
import type { Suite } from "../../../support/scenarios/suite.ts";
import type { useD1 } from "../sqlite/support/d1.ts";
import type { Order } from "../sqlite/support/d1-worker.ts";

/** Even the published suite has more tests than this, so fewer means that a filter no longer matches their names. */
const TOO_FEW = 20;

/** Runs the suite's tests whose names match `only`. */
export function testDatabaseConformance(
  kind: Kind,
  address: () => string,
  { suite = fullSuite, only = /^/, fair = false }: { suite?: Suite; only?: RegExp; fair?: boolean } = {},
): void {
  describe(`the conformance suite over ${kind}`, () => {
    const clients = new Clients();
    afterAll(() => clients.close());
    let count = 0;
    suite({
      test(name, fn) {
        if (!only.test(name)) return;
        count++;
        test.concurrent(name, fn);
      },
      transport: () => database(clients.open(kind, address())),
      fair,
    });
    test("includes a plausible number of tests", () => expect(count).toBeGreaterThan(TOO_FEW));
  });
}

export function testD1Conformance(run: ReturnType<typeof useD1>, order: Pick<Order, "suite" | "fair">): void {
  test("the conformance suite over D1", { timeout: 300_000 }, async () => {
    const report = await run({ task: "suite", ...order });
    expect(report).toEqual({ count: expect.toSatisfy((count) => count > TOO_FEW), errors: [] });
  });
}
