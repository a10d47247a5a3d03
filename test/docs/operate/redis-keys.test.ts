import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { findTable } from "../../support/docs/tables.ts";
import { replyText, respClient } from "../../support/redis/resp.ts";
import { type TcpClient, tcpClient } from "../../support/redis/tcp-clients.ts";
import { startRedis } from "../../support/servers/redis.ts";

const folder = mkdtempSync(join(tmpdir(), "holdfast-rdb-"));
const opened: { locks: Locks; client: TcpClient }[] = [];
afterAll(() => {
  for (const { locks, client } of opened) {
    // Unless they are closed, the locks keep trying to subscribe.
    void locks.close();
    client.close();
  }
  rmSync(folder, { recursive: true });
});
async function locksAt(url: string) {
  const client = await tcpClient("ioredis", url);
  const locks = createLocks(client.transport, { ttl: "10m", wait: "1m" });
  opened.push({ locks, client });
  return locks;
}

test("every key is documented and expires, and a restart from an old snapshot behaves as documented", async () => {
  const first = await startRedis({ dir: folder });
  const redis = respClient(first.url);
  const [locks, other] = [await locksAt(first.url), await locksAt(first.url)];
  const old = await locks.acquire("released");
  await singleFlight(locks, "NAME", { keep: "10m" }, () => "the result");
  const held = await locks.acquire("NAME");
  const waiting = other.acquire("NAME", { fair: true });
  const named = findTable("docs/operate/redis.md", "`lock:NAME`").map(([key]) => key);
  const keys = async () => ((await redis.send("KEYS", "*NAME")) as Buffer[]).map(String);
  await expect.poll(async () => (await keys()).length, { message: "no caller is queued" }).toBeGreaterThan(3);
  for (const key of await keys()) {
    expect(named).toContain(`\`${key}\``);
    expect(await redis.send("PTTL", key), key).toBeGreaterThan(0);
  }
  await held.release();
  await (await waiting).release();

  expect(replyText(await redis.send("SAVE"))).toBe("OK");
  await old.release();
  const later = await locks.acquire("released");
  const newer = await locks.acquire("newer");
  redis.close();
  await first.kill("SIGKILL");
  const second = await startRedis({ dir: folder, port: first.port });
  const after = await locksAt(second.url);
  expect((await after.tryAcquire("newer"))?.fence).toBeGreaterThan(newer.fence);
  expect(await after.tryAcquire("released")).toBeNull();
  expect(await later.verify()).toBe(false);
  await after.forceRelease("released");
  expect((await after.acquire("released")).fence).toBeGreaterThan(later.fence);
  await second.stop();
});
