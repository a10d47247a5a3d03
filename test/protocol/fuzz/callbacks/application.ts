import { isLockError, type Lease, type LockEvent, type Locks } from "../../../../src/index.ts";
import { lead } from "../../../../src/leader.ts";
import { respond } from "../../../../src/respond.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { type Action, type Call, type CallKind, COMMAND_TIMEOUT, type Hook, type Instance, TTL } from "./program.ts";
import { APPLICATION_ERROR, type World } from "./world.ts";

/** A reaction can cause the event that triggers it, so an instance stops reacting after this many actions. */
const MAX_ACTIONS = 12;

/** How long a leader works after its signal has aborted, in milliseconds. */
const WIND_DOWN = 200;

/** Beyond its grace, `close` may wait this long: for the waits, for its own releases, and for all other releases. */
const CLOSE_TIME = 3 * COMMAND_TIMEOUT;

/** Makes the calls of one `createLocks` instance, and reacts to its callbacks. */
export class Application {
  readonly #world: World;
  readonly #plan: Instance;
  readonly #locks: Locks;
  /** The leases that the application has released or handed over itself. */
  readonly #givenUp = new Set<Lease>();
  /** What a callback acts on if it has no lease of its own. */
  #latestLease: Lease | undefined;
  #actionsLeft = MAX_ACTIONS;
  /** When the grace of the first call of `close` ends. */
  #graceEndsAt: number | undefined;
  /** How many more locks have been acquired than released. */
  #unreleasedCount = 0;

  constructor(world: World, plan: Instance) {
    this.#world = world;
    this.#plan = plan;
    this.#locks = world.createLocks({
      onEvent: (event) => this.#onEvent(event),
      retry: () => {
        this.#react("retry");
        return 400;
      },
    });
  }

  start(): void {
    const world = this.#world;
    const { calls, closeAt, grace } = this.#plan;

    for (const call of calls) void world.track(call.kind, () => world.sleep(call.at).then(() => this.#call(call)));
    void world.track("close", () => world.sleep(closeAt).then(() => this.#close(grace)));
  }

  #call({ kind, workTime }: Omit<Call, "at">): Promise<unknown> {
    const locks = this.#locks;
    const work = (lease: Lease) => this.#work(lease, workTime);
    const calls: Record<CallKind, () => Promise<unknown>> = {
      plain: () => locks.request("a", work),
      shared: () => locks.request("a", { limit: 2 }, work),
      "multi-key": () => locks.request(["a", "b"], work),
      acquire: () => locks.acquire("b", { renew: true }).then((lease) => work(lease).finally(lease.release)),
      lead: () => lead(locks, "a", (lease) => this.#lead(lease, workTime)),
      service: () => this.#serve(workTime),
      singleFlight: () => this.#compute(work),
      respond: () => this.#respond(workTime),
    };
    return calls[kind]();
  }

  async #work(lease: Lease, workTime: number): Promise<void> {
    this.#world.admit(lease);
    this.#latestLease = lease;
    lease.signal.addEventListener("abort", () => this.#react("abort", lease));
    this.#react("start", lease);

    await this.#world.sleep(workTime / 2);
    this.#react("work", lease);

    await this.#world.sleep(workTime / 2);
    this.#checkProtection(lease);
  }

  async #lead(lease: Lease, workTime: number): Promise<void> {
    const { signal } = lease;
    const aborted = new Promise((resolve) => signal.addEventListener("abort", resolve));
    await this.#work(lease, workTime);

    await aborted;
    await this.#world.sleep(WIND_DOWN);
    this.#checkProtection(lease);
  }

  #serve(workTime: number): Promise<void> {
    let current: Lease;
    return lead(this.#locks, "b", {
      start: (lease) => {
        current = lease;
        return this.#work(lease, workTime);
      },
      stop: async () => {
        this.#react("stop", current);
        await this.#world.sleep(WIND_DOWN);
        this.#checkProtection(current);
      },
    });
  }

  /** Calls twice, so that the second call finds a result to reject. */
  async #compute(work: (lease: Lease) => Promise<void>): Promise<void> {
    const keep = () => {
      this.#react("keep");
      return TTL;
    };
    const accept = () => {
      this.#react("accept");
      return false;
    };

    await singleFlight(this.#locks, "a", { keep, accept }, work);
    await singleFlight(this.#locks, "a", { keep, accept }, work);
  }

  async #respond(workTime: number): Promise<void> {
    const response = await respond(this.#locks, "b", (lease) => {
      const worked = this.#work(lease, workTime);
      void this.#world.track("a response body", () => worked);

      const cancel = (reason: unknown) => {
        if (isLockError(reason, "LOST") && reason.reason === "closed") this.#world.leftToExpire.add("lock:b");
      };
      return new Response(new ReadableStream({ pull: (body) => worked.then(() => body.close()), cancel }));
    });
    await response.text();
  }

  /** Work has to keep its lock unless something takes it away, and has to be told in that case. */
  #checkProtection(lease: Lease): void {
    const world = this.#world;
    if (lease.held || this.#givenUp.has(lease)) return;

    const isPastGrace = world.now >= (this.#graceEndsAt ?? Infinity);
    if (world.isHealthy && !world.hasForced && !isPastGrace) world.fail(`${lease.names} was lost during the work`);
    if (!lease.signal.aborted) world.fail(`${lease.names} was lost, but its signal has not aborted`);
  }

  #onEvent({ type }: LockEvent): void {
    if (type === "acquired") this.#unreleasedCount++;
    if (type === "released") this.#unreleasedCount--;
    if (this.#unreleasedCount < 0) this.#world.fail("a lock was released twice");

    this.#react(`on ${type}`);
  }

  #react(hook: Hook, lease: Lease | undefined = this.#latestLease): void {
    const actions = this.#plan.reactions.flatMap((reaction) => (reaction.hook === hook ? reaction.actions : []));
    for (const action of actions) {
      if (this.#actionsLeft-- <= 0) return;
      if (action === "throw") throw APPLICATION_ERROR;

      void this.#world.track(`${action} in ${hook}`, () => this.#act(action, lease));
    }
  }

  #act(action: Exclude<Action, "throw">, lease: Lease | undefined): unknown {
    const world = this.#world;
    switch (action) {
      case "verify":
        return lease?.verify();
      case "extend":
        return lease?.extend();
      case "release":
        return lease && this.#giveUp(lease).release();
      case "handOver":
        return lease && this.#handOver(lease);
      case "close":
        return this.#close(0);
      case "acquire":
        return this.#call({ kind: "plain", workTime: 10 });
      case "force":
        world.hasForced = true;
        return this.#locks.forceRelease(lease?.name ?? "a");
      case "stall":
        world.stalledFor += TTL;
        return world.clock.block(TTL);
    }
  }

  #giveUp(lease: Lease): Lease {
    this.#givenUp.add(lease);
    return lease;
  }

  async #handOver(lease: Lease): Promise<void> {
    const serialized = this.#giveUp(lease).handOver();

    await using receiver = this.#world.createLocks();
    await receiver.restore(serialized).release();
  }

  async #close(grace: number): Promise<void> {
    const world = this.#world;
    const closedAt = world.now;
    this.#graceEndsAt ??= closedAt + grace;
    const limit = Math.max(closedAt, this.#graceEndsAt) + CLOSE_TIME;

    await this.#locks.close({ grace });

    if (world.now > limit + world.stalledFor) world.fail(`close took ${world.now - closedAt} ms`);
  }
}
