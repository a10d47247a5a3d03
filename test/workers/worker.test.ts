import { expect, test } from "vitest";
import { LATEST_DATE, WITHOUT_NODE } from "../support/cloudflare/workerd.ts";
import { bundle } from "./support/bundle.ts";
import { answerOf } from "./support/isolate.ts";

/** A Worker that passes `waitUntil` in every possible way, for the cleanup of a wait that gets no response. */
const CLEANING = `
import { waitUntil } from "cloudflare:workers";
import { createLocks } from "./library.mjs";

const silent = () => new Promise(() => {});
const locks = createLocks({ set: silent, eval: silent }, { wait: 0, commandTimeout: 20, ttl: "1s" });

export default {
  async fetch(request, env, ctx) {
    const ways = { object: ctx, bound: ctx.waitUntil.bind(ctx), imported: waitUntil, method: ctx.waitUntil };
    const seen = {};
    for (const [way, handed] of Object.entries(ways))
      seen[way] = await locks.acquire("x", { waitUntil: handed }).catch(({ code, message }) => code + " " + message);
    return Response.json(seen);
  },
};`;

test("waitUntil accepts ctx and standalone functions in a Worker, but rejects an unbound ctx.waitUntil", async () => {
  const library = await bundle('export { createLocks } from "holdfast";');
  const asked = expect.stringMatching(/^BACKEND /);
  const refused = "OPTIONS waitUntil cannot be called without its object. Pass the object instead: waitUntil: ctx.";
  const seen = await answerOf({ "index.mjs": CLEANING, "library.mjs": library });
  expect(seen).toEqual({ object: asked, bound: asked, imported: asked, method: refused });
});

/** A Worker whose locks use every observability feature. */
const WATCHED = `
import { context, trace } from "@opentelemetry/api";
import { createLocks } from "holdfast";
import { diagnostics } from "holdfast/diagnostics";
import { memory } from "holdfast/memory";
import { instrument } from "holdfast/otel";

const publish = diagnostics();
const { onEvent, traced } = instrument();
const events = [];
const watch = (event) => [events.push(event.type), publish(event), onEvent(event)];
const locks = traced(createLocks(memory(), { onEvent: watch }));

export default {
  async fetch() {
    let published = 0;
    const channels = globalThis.process?.getBuiltinModule?.("node:diagnostics_channel");
    channels?.subscribe("holdfast:acquired", () => void published++);
    const held = await locks.request("x", async (lease) => {
      await Promise.resolve();
      return lease.held && trace.getSpan(context.active()) === undefined;
    });
    return Response.json({ held, events, published });
  },
};`;

test.each([
  ["without Node's API", WITHOUT_NODE, 0],
  ["with nodejs_compat", ["nodejs_compat"], 1],
])("in a Worker %s, locks are traced and publish to channels if available", async (_, flags, published) => {
  const seen = await answerOf({ "index.mjs": await bundle(WATCHED) }, flags);
  expect(seen).toEqual({ held: true, events: ["acquired", "released"], published });
});

/** A Worker whose callbacks lose their lock while they wait for I/O, which workerd rejects with a copy of the reason. */
const LOSING = `
import { createLocks, isLockError } from "holdfast";
import { memory } from "holdfast/memory";
import { singleFlight } from "holdfast/single-flight";

export default {
  async fetch() {
    const locks = createLocks(memory());
    const losing = (name) => async (lease) => {
      const io = scheduler.wait(60_000, { signal: lease.signal });
      await Promise.all([io, locks.forceRelease(name).then(() => lease.verify())]);
    };
    const wrapping = (lease) => losing("e")(lease).catch((error) => Promise.reject(new Error(error.message + "!")));
    const calls = [
      locks.request("a", losing("a")),
      locks.request(["b", "c"], losing("c")),
      singleFlight(locks, "d", { keep: 0 }, losing("d")),
      locks.request("e", wrapping),
    ];
    const seen = calls.map((call) => call.catch((error) => isLockError(error, "LOST") && error.reason));
    return Response.json(await Promise.all(seen));
  },
};`;

test.each(["2024-09-01", "2026-07-01", LATEST_DATE])(
  "a lost lock that aborts I/O rejects with LockLostError, not workerd's copy of it (compatibility date %s)",
  async (date) => {
    const seen = await answerOf({ "index.mjs": await bundle(LOSING) }, [], date);
    expect(seen).toEqual(["taken", "taken", "taken", false]);
  },
);
