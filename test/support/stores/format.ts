import { expect } from "vitest";
import type { Lease, Locks, Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import type { RecordedRelease } from "./record.ts";
import { listLockNames } from "./store.ts";

/** Checks that a sample still has the receipt of its release. */
export async function expectRecordedReceipt(
  transport: Transport,
  { script, keys, args }: RecordedRelease,
): Promise<void> {
  expect(await transport.eval(SCRIPTS[script], keys, args)).toContain("freed");
}

/** Checks that the locks of a sample from `record.ts` still mean the same. `held` is the lease that it handed over. */
export async function expectRecorded(locks: Locks, held: ReturnType<Lease["handOver"]>): Promise<void> {
  const { name, fence } = held;
  const listed = await listLockNames(locks);
  expect(listed).toEqual([name, "kept", "line", "plain", "shared"]);
  for (const each of listed) expect(await locks.tryAcquire(each), each).toBeNull();
  expect((await locks.query(name)).holders).toMatchObject([{ owner: "recorder", fence }]);
  expect((await locks.query("kept")).kept).toBe(true);
  expect((await locks.query("line")).waiting).toBe(1);
  expect(await singleFlight(locks, "flight", { keep: "1m" }, () => "computed")).toBe("recorded");
  expect(await locks.tryAcquire("shared", { limit: 2 })).not.toBeNull();
  expect(await locks.tryAcquire("shared", { limit: 2 })).toBeNull();
  expect(await locks.restore(held).release()).toBe(true);
  expect((await locks.acquire(name)).fence).toBeGreaterThan(fence as number);
}
