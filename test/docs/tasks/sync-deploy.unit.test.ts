/** Runs `deploy` of docs/tasks/sync.md, also in a seeded search with duplicate webhooks, crashes and outages. */
import { expect, test } from "vitest";
import type { Timer } from "../../../src/index.ts";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE } from "../../support/docs/service.ts";
import { type Instance, SimulatedApp } from "../../support/docs/simulated-app.ts";
import { seededRandom } from "../../support/random/random.ts";

const PROGRAM = `${sampleBody("deploy.ts")} await deploy("shop");`;
const SEEDS = 12;

/** A site with its source, its builder and its host. Each webhook goes to a new instance. */
class Site {
  readonly app: SimulatedApp;
  newest = 0;
  live = 0;
  /** The chance that a read, a build or the response to a publication fails. */
  failureRate = 0;
  buildTime = (): number => MINUTE;
  readonly builds: string[] = [];
  readonly violations: string[] = [];
  readonly timers = new Set<object>();
  readonly #random: () => number;
  readonly #pushedAt: number[] = [];
  readonly #building = new Set<Instance>();
  readonly #dead = new Set<Instance>();

  constructor(seed = 0) {
    this.app = new SimulatedApp({ wakeups: seed % 2 === 0 });
    this.#random = seededRandom(seed);
  }

  drawBetween(low: number, high: number): number {
    return Math.floor(low + this.#random() * (high - low));
  }

  push(): void {
    this.#pushedAt[++this.newest] = this.app.clock.monotonic();
  }

  deliverWebhook(): void {
    const versionAtCall = this.newest;
    const checkIsLive = () => this.#check(this.live >= versionAtCall, "a call resolved before its version was live");

    this.app.start(1, `${PROGRAM} checkIsLive();`, (instance) => ({ ...this.#createGlobals(instance), checkIsLive }));
  }

  crashBuilder(): void {
    for (const instance of this.#building) {
      instance.kill();
      this.#dead.add(instance);
    }
    this.#building.clear();
  }

  #check(isTrue: boolean, violation: string): void {
    if (!isTrue) this.violations.push(violation);
  }

  #failSometimes(): void {
    if (this.#random() < this.failureRate) throw new Error("HTTP 500");
  }

  #createGlobals(instance: Instance) {
    const { clock } = this.app;
    const read = async (getVersion: () => number) => {
      await this.app.sleep(this.drawBetween(10, 400));
      const version = `${getVersion()}`;
      await this.app.sleep(this.drawBetween(10, 400));
      this.#failSometimes();
      return version;
    };

    return {
      getNewestVersion: () => read(() => this.newest),
      getLiveVersion: () => read(() => this.live),
      buildSite: (_site: string, version: string, { signal }: { signal: AbortSignal }) =>
        this.#build(instance, Number(version), signal),
      publishSite: (_site: string, version: string) => this.#publish(Number(version)),
      setInterval: (callback: () => void, ms: number) => {
        const handle = { timer: clock.timer(ms, tick) };
        const isDead = () => this.#dead.has(instance);
        function tick(): void {
          if (isDead()) return;
          handle.timer = clock.timer(ms, tick);
          callback();
        }
        this.timers.add(handle);
        return handle;
      },
      clearInterval: (handle: { timer: Timer }) => {
        handle.timer.cancel();
        this.timers.delete(handle);
      },
    };
  }

  async #build(instance: Instance, version: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.app;
    const began = clock.monotonic();
    this.#check(this.#building.size === 0, "two builds overlapped");
    this.#building.add(instance);

    const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
    clock.timer(signal.aborted ? 0 : this.buildTime(), stop);
    signal.addEventListener("abort", () => stop());
    await stopped;
    if (this.#dead.has(instance)) return new Promise(() => {});

    this.#building.delete(instance);
    this.builds.push(`${version} ${signal.aborted ? "canceled" : "built"}`);
    const outdatedAt = Math.max(began, this.#pushedAt[version + 1] ?? Infinity);
    this.#check(clock.monotonic() - outdatedAt < 45_000, "an outdated build ran on");
    const isSuperseded = signal.aborted && signal.reason.code !== "LOST";
    this.#check(!isSuperseded || version < this.newest, "the newest build was canceled");

    signal.throwIfAborted();
    this.#failSometimes();
  }

  async #publish(version: number): Promise<void> {
    await this.app.sleep(this.drawBetween(100, 3000));
    this.#check(version >= this.live, "the live version went back");
    this.live = version;
    this.#failSometimes();
  }
}

test("a newer version supersedes a build although its webhook is lost", async () => {
  const site = new Site();
  site.push();
  site.deliverWebhook();
  await site.app.clock.advance(20_000);

  site.push();
  await site.app.clock.advance(2 * MINUTE);

  expect(site).toMatchObject({ builds: ["1 canceled", "2 built"], live: 2, violations: [], timers: new Set() });
  expect(site.app.states).toEqual(["ended"]);
});

test("duplicate webhooks neither cancel nor repeat a build of 40 minutes", async () => {
  const site = new Site();
  site.buildTime = () => 40 * MINUTE;
  site.push();

  for (const pause of [MINUTE, 45 * MINUTE, MINUTE]) {
    site.deliverWebhook();
    await site.app.clock.advance(pause);
  }

  expect(site).toMatchObject({ builds: ["1 built"], live: 1, violations: [] });
  expect(site.app.states).toEqual(["ended", "ended", "ended"]);
});

test("a version that arrives just after a deploy gets its own", async () => {
  const site = new Site();

  for (const _version of [1, 2]) {
    site.push();
    site.deliverWebhook();
    await site.app.clock.advance(MINUTE + 6000);
  }

  expect(site).toMatchObject({ builds: ["1 built", "2 built"], live: 2, violations: [] });
});

test("failed checks do not stop a build", async () => {
  const site = new Site();
  site.push();
  site.deliverWebhook();
  await site.app.clock.advance(5000);

  site.failureRate = 1;
  await site.app.clock.advance(30_000);
  site.failureRate = 0;
  await site.app.clock.advance(MINUTE);

  expect(site).toMatchObject({ builds: ["1 built"], live: 1, violations: [] });
});

const seeds = Array.from({ length: SEEDS }, (_, seed) => seed);

test.for(seeds)("builds never overlap, and the live version never goes back: seed %i", async (seed) => {
  const site = new Site(seed);
  const { app } = site;
  const scheduleWithin = (from: number, ms: number, act: () => void) =>
    app.clock.timer(from + site.drawBetween(1, ms), act);
  site.failureRate = 0.05;
  site.buildTime = () => site.drawBetween(40_000, 2 * MINUTE);

  let time = 0;
  for (let version = 1; version <= 6; version++) {
    time += site.drawBetween(1000, 100_000);
    app.clock.timer(time, () => site.push());
    for (let copies = site.drawBetween(1, 4); copies > 0; copies--) {
      scheduleWithin(time, 150_000, () => site.deliverWebhook());
    }
  }
  for (let crashes = seed % 3; crashes > 0; crashes--) scheduleWithin(0, time, () => site.crashBuilder());
  scheduleWithin(0, time, () => app.outage(site.drawBetween(2000, MINUTE), seed % 4 < 2 ? "hang" : "fail"));
  await app.clock.advance(time + 8 * MINUTE);

  // The sender repeats a webhook that has failed.
  site.failureRate = 0;
  site.deliverWebhook();
  await app.clock.advance(3 * MINUTE);

  expect(site).toMatchObject({ live: 6, violations: [] });
});
