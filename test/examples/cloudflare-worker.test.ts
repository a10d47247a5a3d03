// A Worker that charges an order once.
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { builtCli, startDevServer } from "../support/docs/dev-server.ts";
import { latch } from "../support/network/fault-plan.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { startProcess } from "../support/processes/start.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { sendDocumentedRequests } from "./support/readme-steps.ts";
import { startSite, startWorker } from "./support/worker.ts";

describe("cloudflare-worker", () => {
  const app = deployed("cloudflare-worker");

  /** Starts the Worker and a payment provider that supports idempotency keys. */
  async function started(answer: () => Promise<void> = async () => {}) {
    const provider = await startMockService(async ({ headers }) => {
      await answer();
      return { body: JSON.stringify({ receipt: `receipt of ${headers["idempotency-key"]}` }) };
    });
    const { url } = await startSite({ ...app.upstash, PAYMENTS_URL: provider.url });
    const charge = async (order: string, signal?: AbortSignal) => {
      const response = await fetch(new URL(`/orders/${order}/charge`, url), { method: "POST", signal });
      return { status: response.status, ...((await response.json()) as { receipt?: string }) };
    };
    return { charge, provider };
  }

  test("concurrent requests charge an order once, and nothing is charged while Redis is unavailable", async () => {
    const { charge, provider } = await started();
    const paid = { status: 200, receipt: "receipt of order-1" };
    const answers = await Promise.all(Array.from({ length: 5 }, () => charge("1")));
    expect(answers).toContainEqual(paid);
    // A client that times out gets a 409 and can retry.
    for (const answer of answers) if (answer.status !== 409) expect(answer).toEqual(paid);
    expect(provider.calls).toHaveLength(1);

    const first = await app.rest.countBilled(() => charge("2"));
    expect(first.billed).toBe(documentedCost("cloudflare-worker", "First charge of an order"));
    const again = await app.rest.countBilled(() => charge("2"));
    expect(again).toEqual({ result: first.result, billed: 0 });

    app.rest.faults.always("unauthorized");
    expect((await charge("3")).status).toBe(503);
    app.rest.faults.clear();
    expect(provider.calls).toHaveLength(2);
  });

  test("a disconnect does not interrupt a charge, and a stale holder does not overwrite the next holder's result", async () => {
    const { opened, open: letGo } = latch();
    const { charge, provider } = await started(() => opened);
    const leaving = new AbortController();
    const gone = charge("4", leaving.signal).catch(({ name }: Error) => name);
    const first = charge("5");
    await provider.called(2);
    leaving.abort();
    expect(await gone).toBe("AbortError");
    // Simulate a failover that loses the key.
    await app.redis.send("DEL", "lock:order:5");
    const second = charge("5");
    await provider.called(3);
    letGo();
    expect((await first).status).toBeGreaterThanOrEqual(409);
    expect(await second).toEqual({ status: 200, receipt: "receipt of order-5" });
    await expect.poll(() => app.redis.send("EXISTS", "lock:order:4")).toBe(0);
    expect(await charge("4")).toMatchObject({ status: 200 });
    expect(provider.calls).toHaveLength(3);
  });

  test("a wait that times out costs no more commands than the README says", async () => {
    const { charge } = await started();
    await app.redis.send("SET", "lock:order:6", "somebody else", "PX", "60000");
    const busy = await app.rest.countBilled(async () => {
      const answer = await charge("6");
      // The wait's token is released in the background.
      await expect
        .poll(() => {
          const sent = app.rest.requests.filter(({ command }) => command.includes("lock:order:6"));
          const last = sent.at(-1);
          return last?.executed && last.command[1]?.includes("unrecorded");
        })
        .toBeTruthy();
      return answer;
    });
    expect(busy.result.status).toBe(409);
    expect(busy.billed).toBeLessThanOrEqual(documentedCost("cloudflare-worker", "Wait that times out"));
  });

  test("without configuration it uses Durable Objects, and still charges once", async () => {
    const { url } = await startSite();

    // Every simulated charge has a random receipt.
    const [first, ...others] = await sendDocumentedRequests("cloudflare-worker", { 8787: url });
    expect(first).toMatch(/^{"receipt":"pretended-/);
    expect(others).toEqual([first]);
    expect((await fetch(new URL("/orders/07/charge", url), { method: "POST" })).status).toBe(404);
  });

  test("holds the order's lock in the local server during a charge", async () => {
    const { variables } = await startDevServer();
    const provider = await startMockService(async () => {
      const status = await startProcess(app.folder, builtCli("npx --no-install holdfast status"), variables).succeeds();
      return { body: JSON.stringify({ receipt: status }) };
    });
    const bindings = { ...variables, PAYMENTS_URL: provider.url };
    const { url } = await startWorker(join(app.folder, "src/index.ts"), bindings, { d1Databases: ["LEDGER"] });

    const response = await fetch(new URL("/orders/7/charge", url), { method: "POST" });
    expect(await response.json()).toEqual({ receipt: expect.stringMatching(/^order:7 +held/m) });
  });
});
