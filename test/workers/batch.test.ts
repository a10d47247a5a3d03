// What the two forms of the Upstash adapter send from workerd. docs/reference/costs.md has the numbers of requests.
import { expect, onTestFinished, test } from "vitest";
import { LATEST_DATE, QUIET, startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { startRedis } from "../support/servers/redis.ts";
import { startRestServer } from "../support/upstash/server.ts";
import { bundle } from "./support/bundle.ts";

const FORMS = { fetch: "shared", "an adapter per lock": "upstash(REST)", client: "upstash(client)" };

const workerWith = (adapter: string) => `
import { Redis } from "@upstash/redis/cloudflare";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks } from "../../../../src/index.ts";

const client = new Redis(REST);
const shared = upstash(REST);
const run = (name, ctx) => createLocks(${adapter}, { waitUntil: ctx, commandTimeout: "30s" }).request(name, () => "ran");

export default {
  queue: (batch, env, ctx) => Promise.all(batch.messages.map(({ id }) => run(id, ctx))),
  async fetch(request, env, ctx) {
    const name = new URL(request.url).pathname;
    if (name !== "/terminated") return new Response(await run(name, ctx));

    // Leaves a command in the queue, as if the runtime had dropped its microtask.
    const { resolve } = Promise;
    Promise.resolve = () => new Promise(() => {});
    void shared.set("orphan", "token", { nx: true, px: 1000 });
    Promise.resolve = resolve;
    return new Response("ended");
  },
};`;

async function start(form: keyof typeof FORMS) {
  const redis = await startRedis();
  const rest = await startRestServer({ redisUrl: redis.url });
  const proxy = await startTcpProxy(Number(new URL(rest.url).port));
  const define = { REST: { url: `http://127.0.0.1:${proxy.port}`, token: rest.token } };
  const miniflare = startWorkerd({
    ...workerOptionsFor(await bundle(workerWith(FORMS[form]), { define }), LATEST_DATE),
    // workerd warns when a command of a request that has ended gets its response.
    ...QUIET,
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
  { form: "fetch", subrequests: 2, concurrent: 1 },
  { form: "an adapter per lock", subrequests: 40, concurrent: 20 },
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

test.each(["fetch", "client"] as const)(
  "requests that share an adapter for %s do not wait for each other",
  async (form) => {
    const { miniflare, rest } = await start(form);
    const textOf = async (name: string) => (await miniflare.dispatchFetch(`http://worker/${name}`)).text();

    rest.faults.next("stall");
    const stalled = textOf("stalled").catch(() => "ended");
    await expect.poll(() => rest.requests.length).toBe(1);

    const others = await Promise.all(["a", "b", "c", "d"].map(textOf));
    expect(others).toEqual(["ran", "ran", "ran", "ran"]);
    expect(await Promise.race([stalled, "still waiting"])).toBe("still waiting");
  },
);

test("a command that an ended request has left in the queue does not fail the next request", async () => {
  const { miniflare, rest } = await start("fetch");
  await (await miniflare.dispatchFetch("http://worker/terminated")).text();

  expect(await (await miniflare.dispatchFetch("http://worker/next")).text()).toBe("ran");
  expect(rest.requests[0]?.commands).toHaveLength(2);
});

test("a later request sends a script's hash, although it has a new adapter", async () => {
  const { miniflare, rest } = await start("an adapter per lock");

  for (const name of ["a", "b"]) await (await miniflare.dispatchFetch(`http://worker/${name}`)).text();

  expect(rest.requests.map(({ sent }) => sent[0]?.[0])).toEqual(["EVAL", "EVAL", "EVALSHA", "EVALSHA"]);
});
