import { setTimeout as sleep } from "node:timers/promises";
import { startTcpProxy } from "../../test/support/network/tcp-proxy.ts";
import { startRestServer } from "../../test/support/upstash/server.ts";
import { type RunContext, type Section, type Suite, scaledRounds } from "../support/suite.ts";
import { type Library, OURS, PEERS, type Release, type TryAcquire } from "./libraries.ts";
import { RELEASE_PERIOD, SCENARIOS, type Scenario } from "./scenarios.ts";

const JOBS_PER_ROUND = 50;

/** Enough to fill holdfast's record of a lock's tokens. While that has room, it reveals many losses by itself. */
const EARLIER_CYCLES = 9;

/** One holder of its own lock, and the rival that tries to acquire that lock during the work. */
class Job {
  readonly library: string;
  outcome: "released" | "lost" | "failed" | undefined;
  readonly #name = crypto.randomUUID();
  readonly #holder: TryAcquire;
  readonly #rival: TryAcquire;
  #release: Release | undefined;
  #releaseRival: Release | undefined;

  constructor(library: string, holder: TryAcquire, rival: TryAcquire) {
    this.library = library;
    this.#holder = holder;
    this.#rival = rival;
  }

  /** Whether the rival got the lock before the holder had begun to release it. */
  get hasOverlap(): boolean {
    return this.#releaseRival !== undefined;
  }

  async useLockEarlier(): Promise<void> {
    for (let cycle = 0; cycle < EARLIER_CYCLES; cycle++) {
      await this.acquire();
      await this.#release?.();
    }
  }

  async acquire(): Promise<void> {
    this.#release = await this.#holder(this.#name);
    if (!this.#release) throw new Error(`${this.library} did not acquire a free lock`);
  }

  async sendRival(): Promise<void> {
    this.#releaseRival = await this.#rival(this.#name);
  }

  /** Half of the rivals have left by the time of the release, and the others still hold the lock. */
  async end(): Promise<void> {
    const isRivalFirst = Math.random() < 0.5;
    if (isRivalFirst) await this.#endRival();

    await sleep(Math.random() * RELEASE_PERIOD);
    try {
      this.outcome = (await this.#release?.()) ? "released" : "lost";
    } catch {
      this.outcome = "failed";
    }

    if (!isRivalFirst) await this.#endRival();
  }

  /** A reset can fail the rival's release too, which is not what is measured. */
  async #endRival(): Promise<void> {
    await this.#releaseRival?.().catch(() => {});
  }
}

/** All libraries share the servers, and meet the same fault at the same time. */
async function runRound(scenario: Scenario, libraries: Record<string, Library>): Promise<Job[]> {
  await using stack = new AsyncDisposableStack();
  const proxyTo = async (port: number) => stack.adopt(await startTcpProxy(port), (proxy) => proxy.close());
  const stage = await scenario.start(stack);
  const endpoint = await proxyTo(stage.port);
  const rest = stack.adopt(await startRestServer({ redisUrl: endpoint.url }), (server) => server.close());
  const tcpLink = await proxyTo(endpoint.port);
  const httpLink = await proxyTo(Number(new URL(rest.url).port));
  const address = { port: tcpLink.port, url: `http://127.0.0.1:${httpLink.port}`, token: rest.token };

  const jobs: Job[] = [];
  for (const [library, open] of Object.entries(libraries)) {
    const [holder, rival] = [await open(address, stack), await open(address, stack)];
    jobs.push(...Array.from({ length: JOBS_PER_ROUND }, () => new Job(library, holder, rival)));
  }
  await Promise.all(jobs.map((job) => job.useLockEarlier()));

  await Promise.all(jobs.filter((_, index) => index % 2 === 0).map((job) => job.acquire()));
  await stage.halfway?.();
  await Promise.all(jobs.filter((_, index) => index % 2 === 1).map((job) => job.acquire()));

  await stage.beforeRivals?.(endpoint);
  await Promise.all(jobs.map((job) => job.sendRival()));

  await Promise.all([stage.duringReleases?.([tcpLink, httpLink]), ...jobs.map((job) => job.end())]);
  return jobs;
}

function countOutcomes(jobs: Job[]): string[] {
  const overlaps = jobs.filter(({ hasOverlap }) => hasOverlap);
  const reports = jobs.filter(({ outcome }) => outcome === "lost");
  const trueReports = reports.filter(({ hasOverlap }) => hasOverlap);
  const failures = jobs.filter(({ outcome }) => outcome === "failed");
  return [jobs.length, overlaps.length, trueReports.length, reports.length - trueReports.length, failures.length].map(
    String,
  );
}

async function compare(scenario: Scenario, context: RunContext): Promise<Section> {
  const libraries = context.peers ? { ...OURS, ...PEERS } : OURS;
  const rounds = scaledRounds(context, scenario.rounds);

  const jobs: Job[] = [];
  for (let round = 0; round < rounds; round++) {
    context.progress(scenario.title, round / rounds);
    jobs.push(...(await runRound(scenario, libraries)));
  }

  return {
    title: scenario.title,
    notes: [
      `${rounds} rounds. ${scenario.note}`,
      "A rival tries each lock during its job. If it gets in, that is an overlap, and otherwise a reported loss is false.",
    ],
    failures: [],
    head: ["contender", "jobs", "overlaps", "overlaps reported", "false reports", "failed releases"],
    rows: Object.keys(libraries).map((name) => [name, ...countOutcomes(jobs.filter((job) => job.library === name))]),
  };
}

export const lossesSuite: Suite = {
  name: "losses",
  summary: "whether a short job learns that it lost its lock, and whether it is ever told so by mistake",
  packages: ["ioredis", "@upstash/redis", ...Object.keys(PEERS)],
  async *run(context) {
    for (const scenario of SCENARIOS) {
      if (scenario.title.includes(context.only)) yield await compare(scenario, context);
    }
  },
};
