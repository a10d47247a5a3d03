// A webhook on several instances: each parcel ships once, and SIGTERM does not interrupt it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { startMockService } from "../support/network/mock-service.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { DENO } from "../support/processes/executables.ts";
import { type Service, startService } from "../support/processes/start.ts";
import { countCommands } from "../support/upstash/server.ts";
import { deployed, shorten } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { hangsOnce, heldWarehouse, post, postForStatus, stop } from "./support/services.ts";

describe("deno-server", () => {
  const app = deployed("deno-server");
  const deliver = (service: Service | undefined, id: string, orderId: string, fields: object = {}) =>
    post(service, "/", JSON.stringify({ id, shopId: "7", orderId, paid: true, ...fields }));
  /** Runs the example's start task, with downloads disabled. */
  const started = (url: string, redisUrl = app.redisUrl) => {
    const [, run = "", ...rest] = JSON.parse(readFileSync(join(app.folder, "deno.json"), "utf8")).tasks.start.split(
      " ",
    );
    const env = documentedVariables("deno-server", { 6379: redisUrl, 4000: url });
    return startService(app.folder, [DENO, run, "--cached-only", ...rest], env);
  };

  test("two events for one order ship one parcel on two instances, even if the first attempt failed", async () => {
    const warehouse = await startMockService(() => ({ status: warehouse.calls.length === 1 ? 500 : 200, body: "" }));
    const services = await Promise.all([started(warehouse.url), started(warehouse.url)]);
    expect(await post(services[0], "/", '{ "id": "e1" }')).toMatch(/^400 /);
    expect(await deliver(services[0], "e1", "81")).toBe("503 come again");
    const copies = await Promise.all(services.map(({ url }) => sendDocumentedRequests("deno-server", { 8000: url })));
    expect(copies.flat().sort()).toEqual([...Array(3).fill("already shipped"), "shipped"]);
    expect(warehouse.calls).toHaveLength(2);
    const [first, second] = warehouse.calls.map(({ headers }) => Number(headers["x-fence"]));
    expect(second).toBeGreaterThan(first as number);

    const fresh = await countCommands(app.redis, () => deliver(services[0], "e3", "82"));
    expect(fresh).toEqual({ result: "200 shipped", commands: documentedCost("deno-server", "New order") });
    const copy = await countCommands(app.redis, () => deliver(services[1], "e4", "82"));
    expect(copy).toEqual({ result: "200 already shipped", commands: documentedCost("deno-server", "Later duplicate") });
    await stop(services);
  });

  test("two shops with the same order number each ship their parcel, with their own idempotency key", async () => {
    const warehouse = await startMockService(() => ({ body: "" }));
    const service = await started(warehouse.url);

    expect(await deliver(service, "e10", "85")).toBe("200 shipped");
    expect(await deliver(service, "e11", "85", { shopId: "8" })).toBe("200 shipped");

    expect(warehouse.calls.map(({ body }) => JSON.parse(body).shopId)).toEqual(["7", "8"]);
    expect(new Set(warehouse.calls.map(({ headers }) => headers["idempotency-key"])).size).toBe(2);
  });

  test("an event before the payment ships nothing, and does not mark the order as shipped", async () => {
    const warehouse = await startMockService(() => ({ body: "" }));
    const service = await started(warehouse.url);

    expect(await deliver(service, "e12", "86", { paid: false })).toBe("200 not paid yet");
    expect(warehouse.calls).toEqual([]);

    expect(await deliver(service, "e13", "86")).toBe("200 shipped");
  });

  test("an event that does not name its shop or say whether it is paid is refused", async () => {
    const warehouse = await startMockService(() => ({ body: "" }));
    const service = await started(warehouse.url);

    for (const fields of [{ shopId: undefined }, { paid: undefined }, { paid: "false" }]) {
      expect(await deliver(service, "e14", "87", fields)).toMatch(/^400 /);
    }
    expect(warehouse.calls).toEqual([]);
  });

  test("renaming the lock does not change the idempotency key", async () => {
    const warehouse = await startMockService(() => ({ body: "" }));
    await deliver(await started(warehouse.url), "e15", "88");

    onTestFinished(shorten(app, "main.ts", "`ship:", "`renamed:"));
    await deliver(await started(warehouse.url), "e16", "88");

    const [before, after] = warehouse.calls.map(({ headers }) => headers["idempotency-key"]);
    expect(after).toBeDefined();
    expect(after).toBe(before);
  });

  test("on SIGTERM, the parcel in progress is sent and recorded, and the lock is released", async () => {
    const { warehouse, letGo } = await heldWarehouse();
    const service = await started(warehouse.url);
    const delivery = deliver(service, "e5", "83");
    await warehouse.called(1);
    service.kill("SIGTERM");
    const open = () => fetch(service.url).then(...[true, false].map((is) => () => is));
    await expect.poll(open).toBe(false);
    expect(await app.redis.send("EXISTS", "lock:ship:shop-7:order-83")).toBe(1);
    letGo();
    expect(await delivery).toBe("200 shipped");
    expect(await service.ended).toMatchObject({ code: 0, signal: null });
    expect(await app.redis.send("EXISTS", "lock:ship:shop-7:order-83")).toBe(0);
    expect(await deliver(await started(warehouse.url), "e6", "83")).toBe("200 already shipped");
  });

  test("it exits on SIGTERM although a command is waiting on a silent connection", async () => {
    const proxy = await startTcpProxy(Number(new URL(app.redisUrl).port));
    onTestFinished(() => proxy.close());
    const warehouse = await startMockService(() => ({ body: "" }));
    onTestFinished(shorten(app, "main.ts", 'wait: "8s"', 'wait: "1s", commandTimeout: "1s"'));
    const service = await started(warehouse.url, proxy.url);

    proxy.blackhole(true);
    expect(await deliver(service, "e9", "89")).toBe("503 come again");

    await stop([service]);
  });

  test("a parcel is recorded although the connection to Redis drops just after it has shipped", async () => {
    let dropsNextRequest = false;
    const proxy = await startTcpProxy(Number(new URL(app.redisUrl).port), "127.0.0.1", (_bytes, direction) => {
      if (!dropsNextRequest || direction !== "requests") return;
      dropsNextRequest = false;
      proxy.cut();
      proxy.blackhole(false);
    });
    onTestFinished(() => proxy.close());
    const { warehouse, letGo } = await heldWarehouse();
    const service = await started(warehouse.url, proxy.url);

    const delivery = deliver(service, "e7", "84");
    await warehouse.called(1);
    proxy.blackhole(true);
    dropsNextRequest = true;
    letGo();

    expect([await delivery, await deliver(service, "e8", "84")]).toEqual(["200 shipped", "200 already shipped"]);
    expect(warehouse.calls).toHaveLength(1);
  });

  test("gives up on a warehouse that hangs, and the next delivery has the same idempotency key", async () => {
    onTestFinished(shorten(app, "main.ts", 'ttl: "30s"', 'ttl: "3s"'));
    onTestFinished(shorten(app, "main.ts", 'maxHold: "1m"', 'maxHold: "3s"'));
    const warehouse = await hangsOnce();
    const command = [DENO, "run", "--cached-only", "--allow-net", "--allow-env", "--allow-sys=hostname", "main.ts"];
    const service = await startService(app.folder, command, { REDIS_URL: app.redisUrl, WAREHOUSE_URL: warehouse.url });
    const deliver = () =>
      postForStatus(service, "/", JSON.stringify({ id: "e1", shopId: "7", orderId: "90", paid: true }));
    expect([await deliver(), await deliver()]).toEqual([503, 200]);
    expect(warehouse.calls.map(({ headers }) => headers["idempotency-key"])).toEqual([
      "parcel:shop-7:order-90",
      "parcel:shop-7:order-90",
    ]);
  });
});
