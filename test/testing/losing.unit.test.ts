import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Lease, type LostReason } from "../../src/index.ts";
import { faulty, virtualClock } from "../../src/testing.ts";
import { inlineCodeIn } from "../support/docs/markdown.ts";
import { findTable } from "../support/docs/tables.ts";

const rows = findTable("docs/start/testing-clocks.md", "`max-hold`").map(
  ([reason = "", how = ""]) => [inlineCodeIn(reason)[0] as LostReason, how] as const,
);

/** How long each kind of loss takes to be detected after the documented action, in milliseconds. */
const AFTER: Record<LostReason, number> = {
  unreachable: 30_000,
  taken: 10_000,
  deleted: 10_000,
  expired: 0,
  "max-hold": 900_000,
  closed: 0,
};

function stage() {
  const clock = virtualClock();
  const store = memory({ clock });
  const network = faulty(store);
  return { clock, network, locks: createLocks(network, { clock }), others: createLocks(store, { clock }) };
}

/** Runs the code in a cell of the docs table, if it is a call. */
function perform(cell: string, scope: object): unknown {
  const code = inlineCodeIn(cell).find((span) => span.endsWith(")"));
  return new Function(...Object.keys(scope), `return ${code}`)(...Object.values(scope));
}

test.each(rows)("a lease is lost as documented: %s by %s", async (reason, how) => {
  const { clock, network, locks, others } = stage();
  const lease: Lease = await locks.acquire("x", { renew: true });
  await clock.advance(1000);
  expect(lease.held).toBe(true);
  await perform(how, { clock, network, locks, others, lease, name: "x", ms: 30_000 });
  await clock.advance(AFTER[reason]);
  expect(lease.held).toBe(false);
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason });
});

test("every loss reason is documented", () => {
  expect(rows.map(([reason]) => reason).sort()).toEqual(Object.keys(AFTER).sort());
});
