// The edge examples: a Worker that charges an order once, and a Next.js route that generates a summary once.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { beforeAll, describe, expect, test } from "vitest";
import { latch } from "../support/network/fault-plan.ts";
import { startMockService } from "../support/network/mock-service.ts";
import { NODE } from "../support/processes/executables.ts";
import { startProcess } from "../support/processes/start.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables, sendDocumentedRequests } from "./support/readme-steps.ts";
import { startSite } from "./support/worker.ts";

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
});

describe("vercel-next", () => {
  const app = deployed("vercel-next");

  beforeAll(async () => {
    // next.test.ts builds and serves the example with Next.js itself.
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
