// A scheduled Worker: each run happens once, despite duplicate deliveries.
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { startDevServer } from "../support/docs/dev-server.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { HOUR, MINUTE, SECOND } from "./support/clock.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { startStandIn, stopAndListRequests } from "./support/stand-in.ts";
import { startWorker } from "./support/worker.ts";

describe("cloudflare-cron", () => {
  const app = deployed("cloudflare-cron");
  const firstRun = Math.floor(Date.now() / HOUR - 2) * HOUR;
  const at = (minute: number, second = 0) => new Date(firstRun + minute * MINUTE + second * SECOND);
  /** Cloudflare's `scheduledTime` is 4 to 59 seconds past the minute, and differs between the deliveries of a run. */
  const SECONDS_BY_WORKER = [4, 59];

  test("each scheduled run happens once, even if it is redelivered for an hour between later runs", async () => {
    const chat = await startMockService(() => ({ status: chat.calls.length === 4 ? 500 : 200, body: "" }));
    const env = { ...app.upstash, CHAT_WEBHOOK_URL: chat.url };
    const entry = join(app.folder, "src/index.ts");
    const workers = await Promise.all([startWorker(entry, env), startWorker(entry, env)]);
    const deliver = (to: number, minute: number) => workers[to]?.scheduled(at(minute, SECONDS_BY_WORKER[to]));

    expect(await Promise.all([deliver(0, 0), deliver(1, 0), deliver(0, 0)])).toEqual(["ok", "ok", "ok"]);
    for (const minute of [20, 40]) {
      const first = await app.rest.countBilled(async () => deliver(0, minute));
      expect(first.billed).toBe(documentedCost("cloudflare-cron", "Delivery that runs the job"));
      const again = await app.rest.countBilled(async () => deliver(1, minute));
      expect(again.billed).toBe(documentedCost("cloudflare-cron", "Duplicate delivery"));
      expect(await deliver(1, 0)).toBe("ok");
    }
    expect([await deliver(0, 90), await deliver(0, 90), await deliver(1, 90)]).toEqual(Array(3).fill("exception"));
    expect(chat.calls).toHaveLength(4);
  });

  test("sends one digest for two deliveries", async () => {
    const [upstash, chat] = await Promise.all([startDevServer(), startStandIn()]);
    const bindings = documentedVariables("cloudflare-cron", { 8079: upstash.url, 4000: chat.url });
    const { url } = await startWorker(join(app.folder, "src/index.ts"), bindings, { unsafeTriggerHandlers: true });

    expect(await sendDocumentedRequests("cloudflare-cron", { 8787: url })).toEqual(["ok", "ok"]);
    expect(await stopAndListRequests(chat)).toEqual(["POST /chat"]);
  });
});
