import { command } from "../../../../adapters/command.ts";
import type { LockEvent, Locks, Transport } from "../../../../src/index.ts";
import { createLocks } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import type { ClientPlan, QuorumPlan } from "../planner/plan.ts";
import { ClientClock } from "../world/clock.ts";
import { randomOf } from "../world/random.ts";
import type { World } from "../world/world.ts";

/** A process or Worker isolate, with its clocks, one `createLocks` instance and a connection to each server. */
export class Client {
  readonly id: number;
  readonly plan: ClientPlan;
  readonly clock: ClientClock;
  readonly locks: Locks;
  /** The pending promises that were passed to `waitUntil`. */
  readonly background: Set<Promise<unknown>> = new Set();
  /** The calls that react to their own events, by label. */
  readonly eventListeners: Map<string | undefined, (event: LockEvent) => void> = new Map();
  cutUntil = 0;
  /** For each server, until when the connection to it is down. */
  readonly lineCutUntil: number[] = [];
  suspensions = 0;
  /** When its wall clock last jumped, in simulation time. */
  jumpedAt: number = Number.NEGATIVE_INFINITY;
  /** Until when a lease may exist that predates its last backward clock jump, and its last suspension. */
  setBackUntil = 0;
  sleptUntil = 0;
  closed = false;
  /** Until when a fault may delay its requests, in simulation time. */
  unsettledUntil = 0;
  /** Until when it receives no pub/sub messages. */
  deafUntil = 0;
  /** Until when Redis rejects its subscriptions. */
  listensAgainAt = 0;
  /** Whether Redis rejects its next request on a wait queue with NOPERM. */
  lacksRights = false;
  /** Until when it may fall back to polling after NOPERM, on its monotonic clock. */
  pollsUntil: number = Number.NEGATIVE_INFINITY;
  /** When its first `close` call finished, in simulation time. */
  closedAt: number = Number.POSITIVE_INFINITY;
  /** The longest grace period of its `close` calls. */
  grace = 0;
  #world: World;
  #messages: number[] = [];
  #labels = 0;
  /** For each server, the number of the newest request that it has executed. */
  readonly latest: number[] = [];

  constructor(world: World, plan: ClientPlan) {
    this.id = plan.id;
    this.plan = plan;
    this.#world = world;
    this.clock = new ClientClock(world.timeline, plan.clock, randomOf(world.plan.seed, "clock", plan.id));
    this.locks = locksOver(
      world.servers.map((_, store) => this.#transport(store)),
      world.plan.quorum,
      {
        clock: this.clock.face,
        ttl: `${world.longest}ms`,
        commandTimeout: plan.commandTimeout,
        retry: plan.hasDefaultRetry ? undefined : plan.retry,
        onEvent: (event: LockEvent) => {
          world.witness.received(this, event);
          this.eventListeners.get(event.owner)?.(event);
        },
        waitUntil: (promise: Promise<unknown>) => {
          this.background.add(promise);
          void promise.then(() => this.background.delete(promise));
        },
      },
    );
  }

  get dead(): boolean {
    return this.clock.dead;
  }

  /** Records a fault that lasts until `until`, and allows one command timeout and one retry delay for recovery. */
  unsettle(until: number): void {
    const { commandTimeout, retry, clock } = this.plan;
    const recovery = (commandTimeout + Math.max(retry.min, retry.max)) / clock.rate + 3 * clock.late + 20;
    this.unsettledUntil = Math.max(this.unsettledUntil, until + recovery);
  }

  /** Records that the client got NOPERM for a queue command, after which it polls for a second. */
  refuseRight(): void {
    this.pollsUntil = this.clock.face.monotonic() + 1000;
    this.unsettle(this.#world.timeline.now + 1000 / this.plan.clock.rate);
  }

  cut(store: number): boolean {
    return this.#world.timeline.now < Math.max(this.cutUntil, this.lineCutUntil[store] ?? 0);
  }

  countMessage(store: number): number {
    const number = this.#messages[store] ?? 0;
    this.#messages[store] = number + 1;
    return number;
  }

  /** Returns a unique owner label, which identifies the tokens of one call. */
  label(): string {
    return `c${this.id}-${this.#labels++}`;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.timer(ms, resolve));
  }

  #transport(store: number): Transport {
    const { network, witness } = this.#world;
    const send = (args: readonly string[]) => network.send(this, store, args);
    const plain: Transport = {
      set: (key, value, { px }) => send(["SET", key, value, "NX", "PX", String(px)]),
      eval: (script, keys, args) => send(["EVAL", script, String(keys.length), ...keys, ...args]),
    };
    const { wire, listens, shares, connection, pipelines, readsMany } = this.plan;
    const port = wire === "hashed" ? command(send) : plain;
    const { channels } = this.#world;
    return {
      ...port,
      connection,
      ...(pipelines && { pipelines }),
      ...(readsMany && { getMany: (keys: string[]) => send(["MGET", ...keys]) }),
      ...(shares && { sharesProcess: true }),
      ...(listens && { wakeups: { listen: (channel, received) => channels.listen(this, channel, received) } }),
      set: (key, value, options) => {
        witness.requests.asked(this, store, [value], key);
        return witness.requests.watch(port.set(key, value, options), value, key);
      },
      eval: (script, keys, args) => {
        const [lock = ""] = keys;
        witness.requests.asked(this, store, args, lock, script);
        return witness.requests.watch(port.eval(script, keys, args), args[0] ?? "", lock, script);
      },
    };
  }
}

function locksOver(
  transports: readonly Transport[],
  { quorum: least, timeout, maxTtl }: QuorumPlan = { quorum: null, timeout: null, maxTtl: null },
  options: Parameters<typeof createLocks>[1],
): Locks {
  const [transport] = transports;
  if (transports.length === 1 && transport) return createLocks(transport, options);
  const more = { quorum: least ?? undefined, timeout: timeout ?? undefined, maxTtl: maxTtl ?? undefined };
  return createLocks(quorum(transports, more), options);
}
