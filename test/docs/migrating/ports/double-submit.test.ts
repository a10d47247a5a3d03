/**
 * Sends each REST call of table.ts and its port twice during an outage. The distance between the two submits decides
 * the outcome, so the timers are fake, and `fetch` reaches Redis without Node's HTTP client, which needs real ones.
 */
import { randomUUID } from "node:crypto";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks } from "../../../../src/index.ts";
import { type RedisServer, startRedis } from "../../../support/servers/redis.ts";
import type { Work } from "./libraries.ts";
import type { Port } from "./page.ts";
import { CALLS } from "./table.ts";

type Submit = (client: UpstashRedis, name: string, work: Work) => Promise<unknown>;

const DISTANCE_MS = 50;
const WORK_MS = 500;
/** Up to the 4.3 seconds for which the client retries. */
const OUTAGES_MS = Array.from({ length: 20 }, (_, index) => 2000 + 100 * index);

let server: RedisServer;
let redis: Redis;
beforeAll(async () => {
  server = await startRedis();
  redis = new Redis(server.url);
});
afterAll(async () => {
  redis.disconnect();
  await server.stop();
});

beforeEach(async () => {
  await redis.ping();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date", "performance"] });
  vi.stubGlobal("fetch", fetchPipeline);
});
afterEach(() => void vi.useRealTimers().unstubAllGlobals());

const sleep = (ms: number) => new Promise<void>((resolve) => void setTimeout(resolve, ms));

async function execute([name = "", first = "", ...rest]: string[]): Promise<object> {
  // Only Upstash knows the flag in a script's first line.
  return { result: await redis.call(name, first.replace(/^#!.*/, ""), ...rest) };
}

/** The first part of the URL's path is the time at which that client's outage ends. */
async function fetchPipeline(url: string, { body }: { body: string }): Promise<Response> {
  const [, outageEndsAt] = new URL(url).pathname.split("/");
  if (Date.now() < Number(outageEndsAt)) throw new TypeError("fetch failed");

  return Response.json(await Promise.all(JSON.parse(body).map(execute)));
}

async function countRuns(submit: Submit, outageMs: number): Promise<number> {
  const url = `https://upstash.test/${Date.now() + outageMs}`;
  const name = randomUUID();
  let runs = 0;

  async function submitAfter(delay: number): Promise<void> {
    await sleep(delay);
    await submit(new UpstashRedis({ url, token: "local", responseEncoding: false }), name, () => {
      runs++;
      return sleep(WORK_MS);
    });
  }

  await Promise.all([submitAfter(0), submitAfter(DISTANCE_MS)]);
  return runs;
}

/** Resolves to how often the work ran after each of the outages. */
async function countRunsPerOutage(submit: Submit, outagesMs: number[]): Promise<number[]> {
  let isDone = false;
  const runs = Promise.all(outagesMs.map((ms) => countRuns(submit, ms)));
  const stop = () => {
    isDone = true;
  };
  runs.then(stop, stop);

  while (!isDone) {
    await vi.advanceTimersByTimeAsync(10);
    await redis.ping();
  }
  return runs;
}

function submitThrough(port: Port): Submit {
  return (client, name, work) => port(createLocks(upstash(client), { prefix: "" }), name, work);
}

const overRest = CALLS.filter((call) => call.client === "REST");

test.for(overRest)("$call and its port run a double submit once", async ({ old, port }) => {
  const once = OUTAGES_MS.map(() => 1);

  expect(await countRunsPerOutage(old, OUTAGES_MS)).toEqual(once);
  expect(await countRunsPerOutage(submitThrough(port), OUTAGES_MS)).toEqual(once);
});

test.for(overRest)("the port of $call outlasts the client's own retries", async ({ port }) => {
  const [runs] = await countRunsPerOutage(submitThrough(port), [7000]);

  expect(runs).toBeGreaterThan(0);
});
