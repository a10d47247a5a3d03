import { createLocks, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { until } from "../until.ts";

/** Stores one lock of each kind, for the sample of a row format. `first` holds the lock that has a waiter. */
export async function storeSampleLocks(transport: Transport): Promise<{ locks: Locks; held: Lease; first: Lease }> {
  const locks = createLocks(transport, { ttl: "10m", owner: "recorder" });
  const held = await locks.acquire("held 100% \0 🔒");
  await locks.acquire("plain", { fence: false });
  await locks.acquire("shared", { limit: 2 });
  await locks.request("kept", { minHold: "5m" }, () => {});
  await singleFlight(locks, "flight", { keep: "10m" }, () => "recorded");
  const first = await locks.acquire("line", { fair: true });
  locks.acquire("line", { fair: true, wait: "10m", owner: "waiter" }).catch(() => {});
  await until(async () => (await locks.query("line")).waiting === 1, "nobody waited");
  return { locks, held, first };
}
