// What the two forms of the Upstash adapter send from workerd. docs/upstash-costs.md has the numbers of requests.
import { expect, onTestFinished, test } from "vitest";
import { LATEST_DATE, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";
import { bundle } from "./support/bundle.ts";

const FORMS = { fetch: "upstash(REST)", client: "upstash(client)" };

const workerWith = (adapter: string) => `
import { Redis } from "@upstash/redis/cloudflare";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks } from "../../../../src/index.ts";

const client = new Redis(REST);
const run = (name, ctx) => createLocks(${adapter}, { waitUntil: ctx, commandTimeout: "30s" }).request(name, () => "ran");

export default {
  queue: (batch, env, ctx) => Promise.all(batch.messages.map(({ id }) => run(id, ctx))),
  fetch: async (request, env, ctx) => new Response(await run(new URL(request.url).pathname, ctx)),
};`;

async function start(form: keyof typeof FORMS) {
  const redis = await startRedis();
  const rest = await startRestServer({ redisUrl: redis.url });
  const proxy = await startTcpProxy(Number(new URL(rest.url).port));
  const define = { REST: { url: `http://127.0.0.1:${proxy.port}`, token: rest.token } };
  const miniflare = startWorkerd({
    ...workerOptionsFor(await bundle(workerWith(FORMS[form]), { define }), LATEST_DATE),
    compatibilityFlags: ["service_binding_extra_handlers"],
  });
  onTestFinished(async () => {
    await miniflare.dispose();
    await proxy.close();
    await rest.close();
    await redis.stop();
  });
  return { miniflare, rest, proxy };
}

test.each([
  { form: "fetch", subrequests: 40, concurrent: 20 },
  { form: "client", subrequests: 2, concurrent: 1 },
] as const)("a queue batch with 20 locks makes $subrequests subrequests through $form", async (expected) => {
  const { miniflare, rest, proxy } = await start(expected.form);
  const messages = Array.from({ length: 20 }, (_, id) => ({
    id: `${id}`,
    timestamp: new Date(),
    attempts: 1,
    body: id,
  }));
  const worker = (await miniflare.getWorker()) as unknown as { queue(name: string, batch: object[]): Promise<object> };

  // No response arrives until every acquire request has been sent.
  proxy.blackhole(true, "replies");
  const outcome = worker.queue("jobs", messages);
  await expect.poll(() => rest.requests.length).toBe(expected.concurrent);
  expect(proxy.connections).toBe(expected.concurrent);
  proxy.blackhole(false);

  expect(await outcome).toMatchObject({ outcome: "ok" });
  expect(rest.requests).toHaveLength(expected.subrequests);
});

test("requests that share a module-level client do not wait for each other's responses", async () => {
  const { miniflare, rest } = await start("client");
  const textOf = async (name: string) => (await miniflare.dispatchFetch(`http://worker/${name}`)).text();

  rest.faults.next("stall");
  const stalled = textOf("stalled").catch(() => "ended");
  await expect.poll(() => rest.requests.length).toBe(1);

  const others = await Promise.all(["a", "b", "c", "d"].map(textOf));
  expect(others).toEqual(["ran", "ran", "ran", "ran"]);
  expect(await Promise.race([stalled, "still waiting"])).toBe("still waiting");
});
