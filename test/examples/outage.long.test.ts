// The example services during an outage of Redis.
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { startMockService } from "../support/network/mock-service.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { DENO, NODE } from "../support/processes/executables.ts";
import { type RunningProcess, startService } from "../support/processes/start.ts";
import { deployed } from "./support/deployed.ts";

/** The time that the README of node-service tells the platform to allow before SIGKILL, in milliseconds. */
const TERMINATION_GRACE = 35_000;

async function expectExitOnSigterm(service: RunningProcess): Promise<void> {
  const onEnd = vi.fn();
  service.ended.then(onEnd, onEnd);

  service.kill("SIGTERM");

  await expect.poll(() => onEnd.mock.lastCall, { timeout: TERMINATION_GRACE }).toMatchObject([{ code: 0 }]);
}

describe("node-service", () => {
  const app = deployed("node-service");

  test("exits on SIGTERM while Redis is down", async () => {
    const service = await startService(app.folder, [NODE, "main.ts"], { REDIS_URL: app.redisUrl });
    await fetch(`${service.url}/exports/1`, { method: "POST" });

    await app.stopRedis();
    await fetch(`${service.url}/exports/1`, { method: "POST" });

    await expectExitOnSigterm(service);
  });
});

describe("deno-server", () => {
  const app = deployed("deno-server");

  test("ships once although Redis is down for longer than node-redis queues a command", async () => {
    const proxy = await startTcpProxy(Number(new URL(app.redisUrl).port));
    onTestFinished(() => proxy.close());
    let outage: Promise<void> | undefined;
    const warehouse = await startMockService(() => {
      outage ??= proxy
        .refuse()
        .then(() => sleep(6000))
        .then(proxy.listen);
      return { body: "" };
    });
    const command = [DENO, "run", "--cached-only", "--allow-net", "--allow-env", "--allow-sys=hostname", "main.ts"];
    const { url } = await startService(app.folder, command, { REDIS_URL: proxy.url, WAREHOUSE_URL: warehouse.url });
    const body = JSON.stringify({ shopId: "7", orderId: "81", paid: true });
    const deliver = async () => (await fetch(url, { method: "POST", body })).text();

    await deliver();
    await outage;

    await expect.poll(deliver).toMatch(/shipped/);
    expect(warehouse.calls).toHaveLength(1);
  });
});
