/** Follows the procedures for a number of replicas in docs/operate/replicas.md. */
import { Redis } from "ioredis";
import type { TestContext } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, isLockError, type Locks, type SerializedLease } from "../../../src/index.ts";
import { untilInfo } from "../../support/failover/planned.ts";
import { sendOnce } from "../../support/redis/resp.ts";
import type { RedisServer } from "../../support/servers/redis.ts";
import { type DurableServer, startDurable } from "../../support/servers/redis-durable.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";
import { startSentinel } from "../../support/servers/redis-sentinel.ts";
import { until } from "../../support/until.ts";

type Step = "raise" | "lower" | "start" | "stop" | "restart" | "wait" | "promote" | "forget";

const FAIL_OVER: Step[] = ["wait", "promote", "wait"];

/** The steps of each procedure, in the page's order. */
export const PROCEDURES: Record<"fail over" | "restart" | "add" | "replace" | "remove", Step[]> = {
  "fail over": FAIL_OVER,
  restart: ["restart", ...FAIL_OVER, "restart"],
  add: ["raise", "start"],
  replace: ["stop", "start", "forget"],
  remove: ["stop", "lower", "forget"],
};

/** Runs a primary, two replicas and a Sentinel, which have application data and a held lock. */
export class Operator {
  /** The steps after which a lock was granted although a replica lacked it. */
  readonly #unsafeSteps: Step[] = [];
  readonly #context: TestContext;
  /** The application's value of `replicas`. */
  #number = 2;
  #primary!: DurableServer;
  #replicas: DurableServer[] = [];
  #sentinel!: RedisServer;
  #lease!: SerializedLease;
  readonly #restartedPorts = new Set<number>();

  private constructor(context: TestContext) {
    this.#context = context;
  }

  static async start(context: TestContext): Promise<Operator> {
    const operator = new Operator(context);
    operator.#primary = await startDurable(context);
    await operator.#addReplica();
    await operator.#addReplica();

    operator.#sentinel = await startSentinel(operator.#primary, { settings: ["down-after-milliseconds it 10000"] });
    context.onTestFinished(operator.#sentinel.stop);
    await untilInfo(operator.#sentinel, /slaves=2/);

    await sendOnce(operator.#primary.url, "SET", "order", "paid");
    operator.#lease = await operator.#withLocks(async (locks) => (await locks.acquire("held")).handOver());
    return operator;
  }

  async follow(steps: Step[]): Promise<void> {
    for (const step of steps) {
      await this.#perform(step);
      if (await this.grantsWithoutOneReplica("600ms")) this.#unsafeSteps.push(step);
    }
  }

  /** Kills a server for good. If it was the primary, waits for Sentinel to replace it. */
  async lose(role: "primary" | "replica"): Promise<void> {
    if (role === "replica") return this.#replicas.shift()?.kill("SIGKILL");

    await this.#primary.kill("SIGKILL");
    await this.#untilPromoted();
    await this.#untilInSync();
  }

  /** Expects that no step was unsafe, that locks work, and that the data and the held lock are still there. */
  async expectSuccess(): Promise<void> {
    const { expect } = this.#context;
    expect(this.#unsafeSteps).toEqual([]);

    await this.#withLocks(async (locks) => {
      await locks.request("new", () => locks.restore(this.#lease).extend());
      expect(await locks.tryAcquire("held")).toBeNull();
    });
    expect(await sendOnce(this.#primary.url, "GET", "order")).toBe("paid");

    const known = (await sendOnce(this.#sentinel.url, "SENTINEL", "REPLICAS", "it")).match(/127\.0\.0\.1:\d+/g) ?? [];
    expect(this.#replicas.map(({ host, port }) => `${host}:${port}`)).toEqual(expect.arrayContaining(known));
  }

  #perform(step: Step): unknown {
    const actions: Record<Step, () => unknown> = {
      raise: () => this.#number++,
      lower: () => this.#number--,
      start: () => this.#addReplica(),
      stop: () => this.#replicas.shift()?.stop(),
      restart: () => this.#restartReplicas(),
      wait: () => this.#untilInSync(),
      promote: () => this.#promote(),
      forget: () => this.#runOnSentinel("RESET"),
    };
    return actions[step]();
  }

  async #addReplica(): Promise<void> {
    this.#replicas.push(await startDurable(this.#context, this.#primary));
    await this.#untilInSync();
  }

  async #restartReplicas(): Promise<void> {
    for (const replica of this.#replicas) {
      if (this.#restartedPorts.has(replica.port)) continue;
      this.#restartedPorts.add(replica.port);

      await replica.stop();
      await replica.start(this.#primary);
      await this.#untilInSync();
    }
  }

  #untilInSync(): Promise<void> {
    return untilReplicating(this.#primary, this.#replicas.length);
  }

  #runOnSentinel(command: "FAILOVER" | "RESET"): Promise<void> {
    const isAccepted = async () => /^(OK|1)$/.test(await sendOnce(this.#sentinel.url, "SENTINEL", command, "it"));
    return until(isAccepted, `Sentinel refused ${command}`);
  }

  async #promote(): Promise<void> {
    await this.#runOnSentinel("FAILOVER");

    const oldPrimary = this.#primary;
    await this.#untilPromoted();
    this.#replicas.push(oldPrimary);
  }

  #untilPromoted(): Promise<void> {
    return until(async () => {
      const info = await sendOnce(this.#sentinel.url, "INFO", "sentinel");
      const promoted = this.#replicas.find(({ port }) => info.includes(`:${port},`));
      if (!promoted) return false;

      this.#primary = promoted;
      this.#replicas = this.#replicas.filter((replica) => replica !== promoted);
      return true;
    }, "Sentinel did not promote a replica");
  }

  /** Pauses one replica. If a lock is still granted, promoting that replica would admit a second holder. */
  async grantsWithoutOneReplica(wait: string): Promise<boolean> {
    const paused = this.#replicas.at(-1) as DurableServer;
    await paused.kill("SIGSTOP");
    try {
      return await this.#withLocks((locks) => locks.request(crypto.randomUUID(), { wait }, () => true));
    } catch (error) {
      if (!isLockError(error, "BACKEND")) throw error;
      return false;
    } finally {
      await paused.kill("SIGCONT");
    }
  }

  /** Connects as a process that has just been deployed with the current number. */
  async #withLocks<T>(use: (locks: Locks) => Promise<T>): Promise<T> {
    const redis = new Redis(this.#primary.url).on("error", () => {});
    const locks = createLocks(ioredis(redis, { replicas: this.#number }), { ttl: "10m", wait: "1m" });
    try {
      return await use(locks);
    } finally {
      await locks.close();
      redis.disconnect();
    }
  }
}
