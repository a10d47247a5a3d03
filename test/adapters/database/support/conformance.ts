import { afterAll, describe, expect, test } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { conformance } from "../../../../src/conformance/index.ts";
import { Clients, type Kind } from "../../../support/drivers/sql-clients.ts";
import type { useD1 } from "../sqlite/support/d1.ts";

/** Even the short suite has more tests than this, so fewer means that a filter no longer matches their names. */
const TOO_FEW = 20;

/** Runs the conformance tests whose names match `only`. */
export function testDatabaseConformance(kind: Kind, address: () => string, only: RegExp = /^/, fair = false): void {
  describe(`the conformance suite over ${kind}`, () => {
    const clients = new Clients();
    afterAll(() => clients.close());
    let count = 0;
    conformance({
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

export function testD1Conformance(run: ReturnType<typeof useD1>, only: RegExp = /^/, fair = false): void {
  test("the conformance suite over D1", { timeout: 300_000 }, async () => {
    const report = await run({ task: "suite", only: only.source, fair });
    expect(report).toEqual({ count: expect.toSatisfy((count) => count > TOO_FEW), errors: [] });
  });
}
