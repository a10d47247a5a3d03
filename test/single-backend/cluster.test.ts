import { expect, onTestFinished, test } from "vitest";
import { createLocks } from "../../src/index.ts";
import { CLUSTER_CLIENTS } from "../support/redis/clients.ts";
import { sendOnce } from "../support/redis/resp.ts";
import { startOwnCluster } from "../support/servers/redis.ts";

test("exclusive, unfenced and shared locks stay held while a Cluster migrates their slot", async () => {
  const cluster = await startOwnCluster();
  onTestFinished(() => cluster.stop());
  const { transport, close } = await CLUSTER_CLIENTS["ioredis 6"](cluster.nodes);
  onTestFinished(async () => void (await close()));
  const locks = createLocks(transport, { ttl: "5m" });
  const polling = createLocks({ ...transport, wakeups: undefined }, { ttl: "5m" });
  // The hash tag puts all locks in one slot.
  const leases = await Promise.all([
    locks.acquire("{q}alone"),
    polling.acquire("{q}no fence", { fence: false }),
    locks.acquire("{q}places", { limit: 5 }),
    locks.acquire("{q}readers", { mode: "shared" }),
  ]);
  const sizes = await Promise.all(cluster.servers.map(({ url }) => sendOnce(url, "DBSIZE")));
  const full = sizes.findIndex((size) => size !== "0");
  const urls = [0, 1].map((next) => cluster.servers[(full + next) % 3]?.url as string) as [string, string];
  const slot = await sendOnce(urls[0], "CLUSTER", "KEYSLOT", "{q}");
  const [source = "", target = ""] = await Promise.all(urls.map((url) => sendOnce(url, "CLUSTER", "MYID")));
  await sendOnce(urls[1], "CLUSTER", "SETSLOT", slot, "IMPORTING", source);
  await sendOnce(urls[0], "CLUSTER", "SETSLOT", slot, "MIGRATING", target);

  for (const lease of leases) {
    expect(await lease.verify()).toBe(true);
    await lease.extend("10m");
    expect(lease.remaining()).toBeGreaterThan(500_000);
  }
  // A release refers to keys that do not exist: its receipt, and perhaps the wait queue.
  expect(await leases[0]?.release()).toBe(true);
  expect(await leases[1]?.release()).toBe(true);
  for (const name of ["alone", "no fence"]) expect(await sendOnce(urls[0], "KEYS", `lock:{q}${name}`)).toBe("");
});
