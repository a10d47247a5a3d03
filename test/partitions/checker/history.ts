import type { CallOptions, Event, EventOf, Operation, Settings, Target } from "./events.ts";
import { type Period, Timeline } from "./timeline.ts";

/** One call, with the last event of each type. */
export interface Call {
  id: string;
  process: string;
  host: string;
  operation: Operation;
  names: string[];
  options: CallOptions;
  target?: Target | undefined;
  /** The TTL of its lock, which `minHold` can raise. */
  ttl: number;
  startedAt: number;
  /** When it returned, or else the last sign of life from its process. */
  endedAt: number;
  /** Every `valid` event. */
  deadlines: EventOf<"valid">[];
  grant?: EventOf<"grant">;
  valid?: EventOf<"valid">;
  lost?: EventOf<"lost">;
  done?: EventOf<"done">;
  released?: EventOf<"released">;
  return?: EventOf<"return">;
}

/**
 * A call that was granted its lock. For example, with a TTL of 10, suppose that it is granted at 1, a forced release
 * begins at 3, and a renewal that is sent at 4 makes it valid until 14. Then `removableFrom` is 3 and `confirmedAt` is 4.
 * `heldUntil` is also 4, because the lease still had the lock then, but may have lost it at any time since. Without the
 * forced release, `heldUntil` would be 14, or the end of its work if that is earlier.
 */
export interface Lease extends Call {
  grant: EventOf<"grant">;
  /** The forced releases that were meant for it. */
  forces: Call[];
  /** When the first call began that may have removed it: a steal, or a forced release that did not return false. */
  removableFrom: number;
  /** The backend confirmed the lease in response to a request that was sent after this time. */
  confirmedAt: number;
  /** For the grant and each renewal, a period that contains both its request and its response. */
  confirmations: Period[];
  /** Until when nobody else may hold the lock. That is so even if its process was paused or killed in the meantime. */
  heldUntil: number;
}

export const isExclusive = ({ options }: Call): boolean => options.mode !== "shared" && !options.limit;

/** The events of a run, grouped into calls and leases. */
export class History {
  readonly settings: Settings;
  readonly startedAt: number;
  readonly calls: Call[];
  /** In the order of their grants. */
  readonly leases: Lease[];
  readonly timeline: Timeline;
  readonly #events: Event[];
  readonly #callById: Map<string, Call>;
  readonly #leaseById: Map<string, Lease>;
  readonly #leasesByName = new Map<string, Lease[]>();

  constructor(events: readonly Event[]) {
    this.#events = [...events].sort((a, b) => a.at - b.at);
    this.timeline = new Timeline(this.#events);

    const [settings] = this.eventsOf("settings");
    if (!settings) throw new Error("The history has no settings, so its run did not start.");
    this.settings = settings;
    this.startedAt = settings.at;

    this.calls = callsIn(this.#events, settings);
    this.#callById = new Map(this.calls.map((call) => [call.id, call]));

    const removals = this.calls.filter(({ target, options }) => target || options.steal);
    this.leases = this.calls.flatMap((call) => leaseOf(call, removals, this.timeline) ?? []);
    this.leases.sort((a, b) => a.grant.at - b.grant.at);

    this.#leaseById = new Map(this.leases.map((lease) => [lease.id, lease]));
    for (const lease of this.leases) {
      for (const name of lease.names) this.#leasesByName.set(name, [...this.leasesOf(name), lease]);
    }
  }

  eventsOf<Type extends Event["type"]>(type: Type): EventOf<Type>[] {
    return this.#events.filter((event): event is EventOf<Type> => event.type === type);
  }

  /** The names that have had a lease. */
  get names(): string[] {
    return [...this.#leasesByName.keys()];
  }

  leasesOf(name: string): Lease[] {
    return this.#leasesByName.get(name) ?? [];
  }

  /** For how much of the period a client process did not run. */
  stalledDuring(process: string, { from, to }: Period): number {
    const stalls = this.eventsOf("stall").filter((stall) => stall.process === process);
    return stalls.reduce((sum, { since, at }) => sum + Math.max(0, Math.min(to, at) - Math.max(from, since)), 0);
  }

  call(id: unknown): Call | undefined {
    return this.#callById.get(id as string);
  }

  lease(id: unknown): Lease | undefined {
    return this.#leaseById.get(id as string);
  }
}

function callsIn(events: readonly Event[], settings: Settings): Call[] {
  const calls = new Map<string, Call>();
  const lastSeenAt = new Map<string, number>();

  for (const event of events) {
    lastSeenAt.set(event.process, event.at);
    if (event.type === "call") {
      calls.set(event.id, callOf(event, settings));
      continue;
    }

    const call = "id" in event && event.type !== "write" ? calls.get(event.id) : undefined;
    if (!call) continue;
    // A multi-key call that starts over releases a name before its grant.
    if (event.type === "released" && !call.grant) continue;
    if (event.type === "valid") call.deadlines.push(event);
    Object.assign(call, { [event.type]: event });
  }

  for (const call of calls.values()) call.endedAt = call.return?.at ?? (lastSeenAt.get(call.process) as number);
  return [...calls.values()];
}

function callOf(event: EventOf<"call">, settings: Settings): Call {
  const { id, process, operation, names, options, target, at, since = at } = event;
  const [host = ""] = process.split(".");
  const ttl = Math.max(options.ttl ?? settings.ttl, options.minHold ?? 0);
  return { id, process, host, operation, names, options, target, ttl, startedAt: since, endedAt: at, deadlines: [] };
}

function leaseOf(call: Call, removals: readonly Call[], timeline: Timeline): Lease | undefined {
  const { grant, valid, lost, done } = call;
  if (!grant) return undefined;

  const forces = removals.filter(({ target }) => target?.id === call.id);
  const steals = removals.filter((other) => maySteal(other, call));
  const effectiveForces = forces.filter((force) => force.return?.value !== false);

  // A deadline is at most a TTL after its request, unless the server's clock was set back since the lock was written.
  const confirmations = call.deadlines.map(({ at, until }) => ({
    from: Math.max(call.startedAt, until - call.ttl - timeline.setBackDuring({ from: call.startedAt, to: at })),
    to: at,
  }));

  const validUntil = Math.min(valid?.until ?? -Infinity, lost?.at ?? Infinity, done?.at ?? Infinity);
  const confirmedAt = confirmations.at(-1)?.from ?? -Infinity;
  // A later renewal proves that an attempt to remove the lease had not succeeded by then.
  const safeUntil = Math.max(firstStart([...forces, ...steals]), confirmedAt);

  return {
    ...call,
    grant,
    forces,
    removableFrom: firstStart([...effectiveForces, ...steals]),
    confirmedAt,
    confirmations,
    heldUntil: Math.min(validUntil, safeUntil),
  };
}

/** A steal only replaces a holder that it has read, so the victim's call must have begun before the steal ended. */
function maySteal(thief: Call, victim: Call): boolean {
  if (!thief.options.steal || thief === victim) return false;
  if (!victim.names.includes(thief.names[0] as string)) return false;
  return victim.startedAt < (thief.grant?.at ?? thief.endedAt);
}

const firstStart = (calls: readonly Call[]): number => Math.min(...calls.map(({ startedAt }) => startedAt));
