// Computes while it holds a lease, and then verifies or extends it. Its bindings are the test's Upstash emulator.
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, isLockError, type Lease } from "../../../src/index.ts";

export interface Job {
  names: string[];
  /** How the Worker gets its lease. With `separately`, it has one for each name. */
  how: "at once" | "after a wait" | "restored" | "separately";
  method: "verify" | "extend";
  ttl: number;
  commandTimeout: number;
  workMs: number;
  /** Whether the backend stops responding during the work. */
  hasOutage: boolean;
}

export interface Report {
  /** For each lease, whether it is held, or the code of the error. */
  outcomes: (boolean | string)[];
  /** How far the clock advanced during the work, in milliseconds. */
  noticedMs: number;
}

// In a deployed Worker, these two are the same clock.
const readRealTime = Date.now;
Date.now = () => Math.floor(performance.now());

function compute(ms: number): void {
  // This workerd only stops `performance.now()` at a pending timer, and counts new timers from there.
  setTimeout(() => {}, 1);

  const endsAt = readRealTime() + ms;
  while (readRealTime() < endsAt);
}

async function runJob(job: Job, env: { URL: string; TOKEN: string; PREFIX: string }): Promise<Report> {
  const { names, how, method, ttl, commandTimeout } = job;
  const network = { isSilent: false };
  const transport = upstash({
    url: env.URL,
    token: env.TOKEN,
    fetch(url, init) {
      return network.isSilent ? new Promise(() => {}) : fetch(url, init as RequestInit);
    },
  });
  const locks = createLocks(transport, { prefix: env.PREFIX, commandTimeout, onEvent() {} });

  async function acquireLeases(): Promise<Lease[]> {
    if (how === "separately") return Promise.all(names.map((name) => locks.acquire(name, { ttl })));
    if (how === "after a wait") await locks.acquire(names.at(-1) as string, { ttl: "2s" });

    const lease = await locks.acquire(names, { ttl, wait: "1h" });
    return [how === "restored" ? locks.restore(lease.handOver()) : lease];
  }
  const leases = await acquireLeases();

  const began = performance.now();
  compute(job.workMs);
  const noticedMs = performance.now() - began;

  network.isSilent = job.hasOutage;
  const check = (lease: Lease) => (method === "verify" ? lease.verify() : lease.extend().then(() => true));
  const toCode = (error: unknown) => (isLockError(error) ? error.code : String(error));
  const outcomes = await Promise.all(leases.map((lease) => check(lease).catch(toCode)));
  return { outcomes, noticedMs };
}

export default {
  async fetch(request: Request, env: Parameters<typeof runJob>[1]): Promise<Response> {
    return Response.json(await runJob((await request.json()) as Job, env));
  },
};
