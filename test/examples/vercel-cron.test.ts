// A cron function on Vercel: each run happens once, despite duplicate calls.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { startDevServer } from "../support/docs/dev-server.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { runCommand } from "../support/processes/command.ts";
import { NODE, TSC } from "../support/processes/executables.ts";
import { startProcess, startService } from "../support/processes/start.ts";
import { HOUR, MINUTE, MORNING, SET_CLOCK } from "./support/clock.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { startStandIn, stopAndListRequests } from "./support/stand-in.ts";

describe("vercel-cron", () => {
  const app = deployed("vercel-cron");
  const SENT = [200, "Sent\n"];
  const SKIPPED = [200, "Skipped\n"];

  // As Vercel does, compile each file to JavaScript, and call the function with a Request in a separate process.
  beforeAll(async () => {
    await runCommand(NODE, [TSC, "--noEmit", "false", "--rootDir", ".", "--outDir", "built"], { cwd: app.folder });
    const url = "https://x.vercel.app/api/digest";
    writeFileSync(
      join(app.folder, "call.ts"),
      `import { GET } from "./built/api/digest.js";${SET_CLOCK}
const answer = await GET(new Request("${url}", { headers: { authorization: process.argv[2] } }));
console.log(JSON.stringify([answer.status, await answer.text()]));`,
    );
  });

  /** Starts a chat, and returns a function that calls the deployed function. */
  async function setUp() {
    await app.redis.send("FLUSHALL");
    const chat = await startMockService(() => ({ body: "" }));
    const env = { ...app.upstash, CRON_SECRET: "secret", CHAT_WEBHOOK_URL: chat.url };
    async function call(time: number, secret = "secret") {
      const { ended } = startProcess(app.folder, [NODE, "call.ts", `Bearer ${secret}`], {
        ...env,
        STARTS_AT: `${time}`,
      });
      return JSON.parse((await ended).printed);
    }
    return { chat, call };
  }

  test("duplicate calls, concurrent or within the hour, send once, and the next day's call sends again", async () => {
    const { crons } = JSON.parse(readFileSync(join(app.folder, "vercel.json"), "utf8"));
    expect(crons).toEqual([{ path: "/api/digest", schedule: "0 8 * * *" }]);
    const { chat, call } = await setUp();

    expect(await call(MORNING, "guess")).toEqual([401, "Unauthorized\n"]);
    expect((await Promise.all([call(MORNING), call(MORNING)])).sort()).toEqual([SENT, SKIPPED]);
    const again = await app.rest.countBilled(() => call(MORNING + 58 * MINUTE));
    expect(again).toEqual({ result: SKIPPED, billed: documentedCost("vercel-cron", "Duplicate call") });
    const next = await app.rest.countBilled(() => call(MORNING + 24 * HOUR));
    expect(next).toEqual({ result: SENT, billed: documentedCost("vercel-cron", "Call that runs the job") });
    expect(chat.calls).toHaveLength(2);
  });

  test("sends one digest for two calls, under a separate prefix in each environment", async () => {
    const [upstash, chat] = await Promise.all([startDevServer(), startStandIn()]);
    const variables = documentedVariables("vercel-cron", { 8079: upstash.url, 4000: chat.url });
    async function callWith(environment: Record<string, string>): Promise<string[]> {
      const { url } = await startService(app.folder, [NODE, "dev.ts"], { ...variables, ...environment });
      return sendDocumentedRequests("vercel-cron", { 3000: url });
    }

    expect(await callWith({})).toEqual(["Sent", "Skipped"]);
    expect(await callWith({})).toEqual(["Skipped", "Skipped"]);

    expect(await callWith({ LOCK_PREFIX: "lock-staging:" })).toEqual(["Sent", "Skipped"]);
    expect(await stopAndListRequests(chat)).toEqual(["POST /chat", "POST /chat"]);
  });

  test("can be imported without credentials", async () => {
    await startProcess(app.folder, [NODE, "api/digest.ts"]).succeeds();
  });
});
