// A Next.js route that generates a summary once, called without Next.js.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { beforeAll, describe, expect, test } from "vitest";
import { startMockService } from "../../support/network/mock-service.ts";
import { NODE } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { deployed } from "../support/deployed.ts";
import { documentedCost } from "../support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "../support/readme-steps.ts";

describe("vercel-next", () => {
  const app = deployed("vercel-next");

  beforeAll(async () => {
    // server.test.ts builds and serves the example with Next.js itself.
    writeFileSync(join(app.folder, "after.js"), "export const after = () => {};");
    await build({
      entryPoints: [join(app.folder, "app/api/articles/[id]/summary/route.ts")],
      alias: { "next/server": join(app.folder, "after.js") },
      outfile: join(app.folder, "route.mjs"),
      bundle: true,
      format: "esm",
      platform: "node",
    });
    writeFileSync(
      join(app.folder, "call.mjs"),
      `import { POST } from "./route.mjs";
const [id, authorization = ""] = process.argv.slice(2);
const request = new Request("http://localhost", { method: "POST", headers: { authorization } });
const answer = await POST(request, { params: Promise.resolve({ id }) });
console.log(JSON.stringify(await answer.json()));`,
    );
  });

  test("a cached summary of a members' article is only served to members", async () => {
    const summarizer = await startMockService(() => ({ body: "For members" }));
    async function read(authorization: string, MEMBER_TOKEN = "secret"): Promise<unknown> {
      const env = { ...app.upstash, SUMMARIZER_URL: summarizer.url, MEMBER_TOKEN };
      return JSON.parse(await startProcess(app.folder, [NODE, "call.mjs", "99", authorization], env).succeeds());
    }

    expect(await read("Bearer secret")).toEqual({ summary: "For members", made: true });

    const strangers = await Promise.all([read(""), read("Bearer wrong"), read("Bearer ", "")]);
    expect(strangers).toEqual(Array(3).fill({ error: "members only" }));
  });

  test("concurrent requests to separate instances generate the summary once, at the documented cost", async () => {
    const summarizer = await startMockService(({ path }) => ({ body: `summary of ${path}` }));
    const env = {
      ...documentedVariables("vercel-next", { 4000: summarizer.url, 8079: app.rest.url }),
      // Only the emulator counts commands, and it has its own token.
      UPSTASH_REDIS_REST_TOKEN: app.rest.token,
    };
    const call = async (id: string) =>
      JSON.parse((await startProcess(app.folder, [NODE, "call.mjs", id], env).ended).printed);

    const router = await startMockService(async ({ path }) => {
      const [, id] = /^\/api\/articles\/(\d+)\/summary$/.exec(path) ?? [];
      if (!id) return { status: 404, body: "Not found" };
      return { body: JSON.stringify(await call(id)) };
    });

    const [responses, padded] = await Promise.all([
      sendDocumentedRequests("vercel-next", { 3000: router.url }),
      call("042"),
    ]);
    const answers = [...responses.map((response) => JSON.parse(response)), padded];
    expect(answers.map(({ made }) => made).sort()).toEqual([false, false, true]);
    for (const { summary } of answers) expect(summary).toBe("summary of /42");
    expect(summarizer.calls).toHaveLength(1);
    const cost = (label: string) => documentedCost("vercel-next", label);
    const cold = await app.rest.countBilled(() => call("2"));
    expect(cold).toMatchObject({ result: { made: true }, billed: cost("Request that generates the summary") });
    const warm = await app.rest.countBilled(() => call("2"));
    expect(warm).toMatchObject({ result: { made: false }, billed: cost("Cache hit") });

    // Counts one more poll of a request that is already waiting.
    await app.redis.send("SET", "lock:summary:3", "another's", "PX", "60000");
    const isPoll = (command: string[]) => command.includes("lock:summary:3");
    const holdPoll = () => app.rest.faults.next("hold", { when: isPoll });
    const waiting = call("3");
    await expect.poll(() => app.rest.requests.filter(({ command }) => isPoll(command)).length).toBeGreaterThan(2);
    const [counted, following] = [holdPoll(), holdPoll()];
    await counted.hit;
    const poll = await app.rest.countBilled(() => {
      counted.release();
      return counted.done;
    });
    expect(poll.billed).toBe(cost("Each poll of a waiting request"));

    await app.redis.send("DEL", "lock:summary:3");
    following.release();
    expect(await waiting).toMatchObject({ made: true });
  });
});
