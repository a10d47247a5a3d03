import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease, type LostReason } from "../../../src/index.ts";
import { faulty, virtualClock } from "../../../src/testing.ts";
import { read, tableUnder } from "../../docs/markdown.ts";

const page = read("docs/testing.md");
const rows = tableUnder(page, "When a lock is lost");

/** How long it takes until a loss is noticed after what the page does. */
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

/** Does what the page's cell says, if it is a call. */
function perform(cell: string, scope: object): unknown {
  const [, code = ""] = /^`([^`]*\))`/.exec(cell) ?? [];
  return new Function(...Object.keys(scope), `return ${code}`)(...Object.values(scope));
}

test.each(rows.map(([, how = "", reason = ""]) => [reason.replaceAll("`", "") as LostReason, how] as const))(
  "a lease is lost as the page says: %s by %s",
  async (reason, how) => {
    const { clock, network, locks, others } = stage();
    const lease: Lease = await locks.acquire("x", { renew: true });
    await clock.advance(1000);
    expect(lease.held).toBe(true);
    await perform(how, { clock, network, locks, others, lease, name: "x", ms: 30_000 });
    await clock.advance(AFTER[reason]);
    expect(lease.held).toBe(false);
    expect(lease.signal.reason).toMatchObject({ code: "LOST", reason });
  },
);

test("every reason is on the page", () => {
  expect(rows.map(([, , reason]) => reason?.replaceAll("`", "")).sort()).toEqual(Object.keys(AFTER).sort());
});
