// memory() under the compatibility flag that Cloudflare's Vitest plugin always sets.
import type { Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { bundle } from "./support/bundle.ts";

const WORKER = `
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";

const backend = memory();
// Without heartbeats, only a notification ends a wait in time.
backend.wakeups.interval = 3_600_000;
const locks = createLocks(backend, { ttl: "1h", wait: "1h" });
let arrived = 0;
let subscribed;
let crowds = 0;

let startedIntervals = 0;
const startInterval = setInterval;
globalThis.setInterval = (...args) => {
  startedIntervals++;
  return startInterval(...args);
};

const routes = {
  compete(request) {
    arrived++;
    return locks.request("a", async () => {
      do await scheduler.wait(5);
      while (arrived < 3);
      return request.text();
    });
  },
  async subscribe(request) {
    const time = await request.text();
    const { setTimeout } = globalThis;
    if (time === "fake timers") globalThis.setTimeout = Object.assign(() => 0, { clock: {} });
    const options = time === "a virtual clock" ? { clock: virtualClock() } : {};

    const locks = createLocks(memory(options), options);
    subscribed = { holder: await locks.acquire("a"), isServed: false };
    void locks.request("a", () => (subscribed.isServed = true));
    await scheduler.wait(1);
    globalThis.setTimeout = setTimeout;
  },
  async release() {
    await subscribed.holder.release();
    for (let turn = 0; turn < 1000; turn++) await undefined;
    return subscribed.isServed;
  },
  /** Adds a waiter every millisecond, and responds with how many intervals this request has started. */
  async crowd() {
    crowds++;
    while (crowds < 2) await scheduler.wait(1);

    let intervals = 0;
    const waits = [];
    for (let count = 0; count < 50; count++) {
      const before = startedIntervals;
      waits.push(backend.wakeups.listen("crowd", () => {}));
      intervals += startedIntervals - before;
      await scheduler.wait(1);
    }
    for (const stop of await Promise.all(waits)) stop();
    return intervals;
  },
  async loops() {
    const locks = createLocks(memory(), { wait: "1h" });
    const loop = async () => {
      for (let turn = 0; turn < 6000; turn++) await locks.request("a", async () => {});
    };
    return Promise.all([loop(), loop()]).then(() => "done", String);
  },
  both: (request) => routes.subscribe(request).then(routes.release),
};

export default {
  fetch: async (request) => new Response(String(await routes[new URL(request.url).pathname.slice(1)](request))),
};`;

let miniflare: Miniflare;
beforeAll(async () => {
  const compatibilityFlags = ["no_handle_cross_request_promise_resolution"];
  miniflare = startWorkerd({ ...workerOptionsFor(await bundle(WORKER)), compatibilityFlags });
});
afterAll(() => miniflare.dispose());

async function send(route: string, body = ""): Promise<string> {
  const response = await fetch(new URL(route, await miniflare.ready), { method: "POST", body });
  return response.text();
}

test("competing requests each resume in their own request", async () => {
  const bodies = ["a", "b", "c"];
  expect(await Promise.all(bodies.map((body) => send("compete", body)))).toEqual(bodies);
});

test("requests that subscribe in turn start one interval each", async () => {
  expect(await Promise.all([send("crowd"), send("crowd")])).toEqual(["1", "1"]);
});

test("two loops that take turns stay within workerd's limit of 10,000 timers", async () => {
  expect(await send("loops")).toBe("done");
});

test("a waiter in the releasing request needs no timer", async () => {
  expect(await send("both")).toBe("true");
});

test.each(["fake timers", "a virtual clock"])("a waiter on %s does not depend on real time", async (time) => {
  await send("subscribe", time);
  expect(await send("release")).toBe("true");
});
