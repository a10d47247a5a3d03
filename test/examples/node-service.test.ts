// A service on several instances: one export runs at a time, and SIGTERM does not interrupt it.
import { describe, expect, onTestFinished, test } from "vitest";
import { NODE } from "../support/processes/executables.ts";
import { type Service, startProcess, startService } from "../support/processes/start.ts";
import { countCommands } from "../support/upstash/server.ts";
import { deployed, shorten } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { hangsOnce, heldWarehouse, post, postForStatus, stop } from "./support/services.ts";

describe("node-service", () => {
  const app = deployed("node-service");
  const variables = () => documentedVariables("node-service", { 6379: app.redisUrl });
  const started = (url: string, graceSeconds = "20") =>
    startService(app.folder, [NODE, "main.ts"], { ...variables(), WAREHOUSE_URL: url, GRACE_SECONDS: graceSeconds });

  test("one instance exports while others report a conflict, and on SIGTERM it finishes before the next starts", async () => {
    const { warehouse, letGo } = await heldWarehouse();
    const [first, second] = (await Promise.all([started(warehouse.url), started(warehouse.url)])) as [Service, Service];
    const running = post(first, "/exports/1");
    await warehouse.called(1);
    const busy = await countCommands(app.redis, () => post(second, "/exports/1"));
    expect(busy.result).toMatch(/^409 /);
    expect(busy.commands).toBe(documentedCost("node-service", "Request rejected with 409"));
    first.kill("SIGTERM");
    await first.prints(/draining/);
    expect(await post(second, "/exports/1")).toMatch(/^409 /);
    expect(await post(second, "/exports/01")).toMatch(/^404 /);
    letGo();
    expect(await running).toBe("200 1000 rows");
    expect(await first.ended).toMatchObject({ code: 0, signal: null });
    const next = await countCommands(app.redis, () => post(second, "/exports/1"));
    expect(next).toEqual({ result: "200 1000 rows", commands: documentedCost("node-service", "Export") });
    await stop([second]);
  });

  test("without a warehouse, one of two concurrent exports succeeds and the other reports a conflict", async () => {
    const service = await startService(app.folder, [NODE, "main.ts"], variables());
    const responses = await sendDocumentedRequests("node-service", { 3000: service.url });
    expect(responses).toEqual(["1000 rows", "an export of this customer is running"]);
    await stop([service]);
  });

  test("a grace period of 30 lets an export of three seconds finish", async () => {
    const service = await started("", "30");
    const running = post(service, "/exports/4");
    await expect.poll(() => app.redis.send("EXISTS", "lock:export:4")).toBe(1);

    service.kill("SIGTERM");

    expect(await running).toBe("200 1000 rows");
  });

  test.each(["30s", "", "-1"])("it refuses to start with a grace period of %j", async (GRACE_SECONDS) => {
    const service = startProcess(app.folder, [NODE, "main.ts"], { ...variables(), PORT: "0", GRACE_SECONDS });

    await service.prints(/GRACE_SECONDS|listening/);

    expect(service.printed()).not.toContain("listening");
    expect(await service.ended).toMatchObject({ code: 1 });
  });

  test("after the grace period the export is aborted, and its lock is free for the next instance", async () => {
    const { warehouse } = await heldWarehouse();
    const service = await started(warehouse.url, "0");
    const running = post(service, "/exports/2");
    await warehouse.called(1);
    service.kill("SIGTERM");
    expect(await running).toBe("503 not exported");
    expect(await service.ended).toMatchObject({ code: 0, printed: expect.stringMatching(/^LOST: /m) });
    expect(await app.redis.send("EXISTS", "lock:export:2")).toBe(0);
  });

  test("an export that throws an AbortError in a shutdown gets a 503", async () => {
    // Without a warehouse, the job sleeps for three seconds with the lease's signal.
    const service = await started("", "0");
    const running = post(service, "/exports/3");
    await expect.poll(() => app.redis.send("EXISTS", "lock:export:3")).toBe(1);

    service.kill("SIGTERM");

    expect(await running).toBe("503 not exported");
  });

  test("gives up on a warehouse that hangs, so that the next export can run", async () => {
    onTestFinished(shorten(app, "export.ts", "BATCH_TIMEOUT = 30_000", "BATCH_TIMEOUT = 3000"));
    const warehouse = await hangsOnce();
    const env = { REDIS_URL: app.redisUrl, WAREHOUSE_URL: warehouse.url };
    const service = await startService(app.folder, [NODE, "main.ts"], env);
    expect([await postForStatus(service, "/exports/1"), await postForStatus(service, "/exports/1")]).toEqual([
      500, 200,
    ]);
  });
});
