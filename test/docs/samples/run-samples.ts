/**
 * A worker thread that runs examples in sequence, each with a given number of concurrent callers, and reports the
 * outcome and the calls of each. It implements the globals that `ambient.d.ts` declares.
 */
import { mock } from "node:test";
import { parentPort, workerData } from "node:worker_threads";
import { command } from "../../../adapters/command.ts";
import { createLocks } from "../../../src/index.ts";
import { createFakeRedis, REDIS_URL, Redis, type Send, servers } from "../../support/docs/fake-clients.ts";
import { env, variables } from "../../support/docs/workers-module.ts";
import type { Ended, Program } from "./programs.ts";

const { programs, callers } = workerData as { programs: Program[]; callers: number };
const done = async () => {};
// The examples that run here create database clients, but never connect them.
const urls = { REDIS_URL, DATABASE_URL: "postgres://db.invalid/app", MONGODB_URI: "mongodb://db.invalid" };
Object.assign(process.env, variables, urls, { MONGODB_DB: "app", LOCK_PREFIX: "lock:" });

function inBase64(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(inBase64);
  return typeof reply === "string" && reply !== "OK" ? btoa(reply) : reply;
}

/** The work that the examples do under their locks. */
const work = {
  fetchRates: async () => ({ USD: 1.08 }),
  charge: async () => "receipt",
  transfer: done,
  importBatch: done,
  sendMail: async () => ({ error: null }),
  sendReport: done,
  rebuildCache: done,
  syncInventory: done,
  syncShop: done,
};

/** Wraps the work to count calls. With several callers, it takes long enough for them to overlap. */
function counted(calls: Ended["calls"]): object {
  const functions = Object.entries(work).map(([name, does]) => {
    let running = 0;
    const call = async () => {
      calls[name] ??= { times: 0, atOnce: 0 };
      const own = calls[name];
      own.times++;
      own.atOnce = Math.max(own.atOnce, ++running);
      if (callers > 1) await new Promise((resolve) => setTimeout(resolve, 20));
      running--;
      return does();
    };
    return [name, call];
  });
  return Object.fromEntries(functions);
}

/** Creates new globals for each example, because some examples close what they are given. */
function surroundings(calls: Ended["calls"]): object {
  servers.clear();
  const send: Send = createFakeRedis();
  const locks = createLocks(command(send));
  return {
    locks,
    getLocks: () => locks,
    transport: command(send),
    env,
    url: env.UPSTASH_REDIS_REST_URL,
    token: env.UPSTASH_REDIS_REST_TOKEN,
    client: { send },
    subscriber: { subscribe: done, unsubscribe: done },
    redis: new Redis(REDIS_URL),
    bunRedis: { send: (name: string, args: string[]) => send([name, ...args]) },
    glide: { customCommand: send },
    denoRedis: { sendCommand: (name: string, args: string[]) => send([name, ...args]) },
    db: { query: async () => ({ rowCount: 1 }) },
    batches: [["a"], ["b"]],
    receipts: new Map(),
    ...counted(calls),

    /** A fake Upstash that supports single commands and pipelines, with plain or base64 replies. */
    async fetch(target: string | URL, { body, headers }: { body: string; headers: HeadersInit }): Promise<Response> {
      // The example for `respond` proxies this service.
      if (`${target}`.startsWith("https://reports.example.com/")) return new Response("report");
      const encoded = new Headers(headers).has("Upstash-Encoding");
      const answer = async (command: string[]) => {
        const result = await send(command.map(String)).catch((error: Error) => error);
        if (result instanceof Error) return { error: result.message };
        return { result: encoded ? inBase64(result) : result };
      };
      const asked: string[] | string[][] = JSON.parse(body);
      if (Array.isArray(asked[0])) return Response.json(await Promise.all((asked as string[][]).map(answer)));
      const one = await answer(asked as string[]);
      return Response.json(one, { status: "error" in one ? 400 : 200 });
    },
  };
}

interface Sample {
  default?: {
    fetch?(request: Request, env: object, ctx: object): Promise<Response>;
    scheduled?(controller: object, env: object, ctx: object): Promise<void>;
  };
  POST?(request: Request): Promise<Response>;
}

/** Runs the example, and calls its exported handlers as the platform would. */
async function run(sample: string): Promise<void> {
  const { default: worker = {}, POST: route } = (await import(sample)) as Sample;
  Object.assign(process.env, env);
  const background: Promise<unknown>[] = [];
  const ctx = { waitUntil: (promise: Promise<unknown>) => void background.push(promise) };
  const post = new Request("https://app.example/", { method: "POST" });
  const response = await (route ? route(post) : worker.fetch?.(new Request("https://worker.example/"), env, ctx));
  if (response?.ok === false) throw new Error(await response.text());
  await worker.scheduled?.({ scheduledTime: 1_793_491_200_000 }, env, ctx);
  await Promise.all(background);
}

for (const [name, url] of programs) {
  mock.timers.reset();
  const calls: Ended["calls"] = {};
  Object.assign(globalThis, surroundings(calls));
  parentPort?.postMessage([name, "has not ended", calls]);
  const runs = Array.from({ length: callers }, (_, caller) => run(`${url}?${caller}`).then(() => "ran", String));
  const failed = (await Promise.all(runs)).filter((how) => how !== "ran");
  parentPort?.postMessage([name, failed.length > 0 ? `${failed.length} failed: ${failed[0]}` : "ran", calls]);
}
