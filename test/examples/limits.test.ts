// The example projects call a service that never responds.
import { describe, expect, test } from "vitest";
import { startMockService } from "../support/network/mock-service.ts";
import { DENO, NODE } from "../support/processes/executables.ts";
import { type Service, startService } from "../support/processes/start.ts";
import { deployed, shorten } from "./support/deployed.ts";

/** A service that never responds to its first request. */
async function hangsOnce() {
  const service = await startMockService(() => (service.calls.length === 1 ? new Promise(() => {}) : { body: "100" }));
  return service;
}

const post = async ({ url }: Service, path: string, body = "") =>
  (await fetch(url + path, { method: "POST", body })).status;

describe("deno-server", () => {
  const app = deployed("deno-server");

  test("gives up on a warehouse that hangs, and the next delivery has the same idempotency key", async () => {
    shorten(app, "main.ts", 'ttl: "30s"', 'ttl: "3s"');
    shorten(app, "main.ts", 'maxHold: "1m"', 'maxHold: "3s"');
    const warehouse = await hangsOnce();
    const command = [DENO, "run", "--cached-only", "--allow-net", "--allow-env", "--allow-sys=hostname", "main.ts"];
    const service = await startService(app.folder, command, { REDIS_URL: app.redisUrl, WAREHOUSE_URL: warehouse.url });
    const deliver = () => post(service, "/", JSON.stringify({ id: "e1", shopId: "7", orderId: "81", paid: true }));
    expect([await deliver(), await deliver()]).toEqual([503, 200]);
    expect(warehouse.calls.map(({ headers }) => headers["idempotency-key"])).toEqual([
      "parcel:shop-7:order-81",
      "parcel:shop-7:order-81",
    ]);
  });
});

describe("node-service", () => {
  const app = deployed("node-service");

  test("gives up on a warehouse that hangs, so that the next export can run", async () => {
    shorten(app, "export.ts", "BATCH_TIMEOUT = 30_000", "BATCH_TIMEOUT = 3000");
    const warehouse = await hangsOnce();
    const env = { REDIS_URL: app.redisUrl, WAREHOUSE_URL: warehouse.url };
    const service = await startService(app.folder, [NODE, "main.ts"], env);
    expect([await post(service, "/exports/1"), await post(service, "/exports/1")]).toEqual([500, 200]);
  });
});
