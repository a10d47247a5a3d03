/**
 * Checks leases after CPU work, in an old workerd that stops its clock meanwhile, as a deployed Worker does. A model of
 * that clock would accept remedies that do not work.
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { type RestServer, startRestServer } from "../support/upstash/server.ts";
import type { Job, Report } from "./entries/cpu-work.ts";

const COMMAND_TIMEOUT = 1500;

/** Long enough that a request would time out before it is sent. */
const LONG_WORK = COMMAND_TIMEOUT + 200;

let rest: RestServer;
let miniflare: Miniflare;
let jobs = 0;

beforeAll(async () => {
  const frozen = createRequire(join(import.meta.dirname, "frozen-workerd/package.json"))("miniflare");
  const code = await bundleWorker({ entryPoints: [join(import.meta.dirname, "entries/cpu-work.ts")] });
  rest = await startRestServer({ redisUrl: inject("redisUrl") });

  const bindings = { URL: rest.url, TOKEN: rest.token, PREFIX: `${inject("redisPrefix")}cpu-work:` };
  miniflare = new frozen.Miniflare({ ...workerOptionsFor(code, "2026-01-20"), bindings, cf: false });
});

afterAll(async () => {
  await miniflare.dispose();
  await rest.close();
});

const DEFAULT_JOB: Omit<Job, "names"> = {
  how: "at once",
  method: "verify",
  ttl: 60_000,
  commandTimeout: COMMAND_TIMEOUT,
  workMs: LONG_WORK,
  hasOutage: false,
};

async function runJob({ count = 1, ...job }: Partial<Job> & { count?: number }): Promise<Report> {
  const id = ++jobs;
  const names = Array.from({ length: count }, (_, index) => `${id}:${index}`);

  const body = JSON.stringify({ ...DEFAULT_JOB, ...job, names });
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body });
  return (await response.json()) as Report;
}

test.each(["verify", "extend"] as const)("%s succeeds after work that the clock did not notice", async (method) => {
  const { outcomes, noticedMs } = await runJob({ method });

  expect(outcomes).toEqual([true]);
  expect(noticedMs).toBeLessThan(LONG_WORK / 10);
});

test.each(["at once", "after a wait", "restored"] as const)("a multi-key lease is verified: %s", async (how) => {
  expect(await runJob({ how, count: 3 })).toMatchObject({ outcomes: [true] });
});

test("leases that are verified together all succeed", async () => {
  expect(await runJob({ how: "separately", count: 3 })).toMatchObject({ outcomes: [true, true, true] });
});

test("verify finds that the work has outlasted the lock", async () => {
  expect(await runJob({ ttl: LONG_WORK - 100 })).toMatchObject({ outcomes: [false] });
});

test("an outage after the work is reported", async () => {
  expect(await runJob({ hasOutage: true })).toMatchObject({ outcomes: ["BACKEND"] });
});
