import { createLocks, type Lease, type Locks, type Transport } from "../../../src/index.ts";
import { NAME_BY_SOURCE } from "../../../src/protocol/all.ts";
import type { ScriptName } from "../../../src/protocol/signatures.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { until } from "../until.ts";

/** The request of a release that has left a receipt. */
export interface RecordedRelease {
  script: ScriptName;
  keys: string[];
  args: string[];
}

interface Sample {
  locks: Locks;
  held: Lease;
  /** Holds the lock that has a waiter. */
  first: Lease;
  release: RecordedRelease;
}

/** Stores one lock of each kind, for the sample of a row format. */
export async function storeSampleLocks(transport: Transport): Promise<Sample> {
  const locks = createLocks(transport, { ttl: "10m", owner: "recorder" });
  const held = await locks.acquire("held 100% \0 🔒");
  await locks.acquire("plain", { fence: false });
  await locks.acquire("shared", { limit: 2 });
  await locks.request("kept", { minHold: "5m" }, () => {});
  await singleFlight(locks, "flight", { keep: "10m" }, () => "recorded");
  const first = await locks.acquire("line", { fair: true });
  locks.acquire("line", { fair: true, wait: "10m", owner: "waiter" }).catch(() => {});
  await until(async () => (await locks.query("line")).waiting === 1, "nobody waited");
  return { locks, held, first, release: await recordRelease(transport) };
}

async function recordRelease(transport: Transport): Promise<RecordedRelease> {
  const requests: RecordedRelease[] = [];
  await using locks = createLocks({
    ...transport,
    eval(source, keys, args) {
      requests.push({ script: NAME_BY_SOURCE.get(source) as ScriptName, keys, args });
      return transport.eval(source, keys, args);
    },
  });

  await locks.request("released", () => {});
  return requests.at(-1) as RecordedRelease;
}
