// What happened to the network and the machines, and when. Times are in milliseconds.
import type { Event, EventOf } from "./events.ts";

export interface Period {
  from: number;
  to: number;
}

export const overlap = (one: Period, other: Period): boolean => one.from <= other.to && other.from <= one.to;

const contains = (outer: Period, inner: Period): boolean => outer.from <= inner.from && inner.to <= outer.to;

/** A fault takes a moment to begin and to end, so it certainly lasts for a shorter period than it possibly does. */
interface Interruption {
  certain: Period;
  possible: Period;
}

interface BrokenLink extends Interruption {
  /** The sender and the receiver. */
  hosts: [string, string];
  percent: number;
}

/** A host that is paused or down, or first one and then the other. */
interface Stop extends Interruption {
  host: string;
  crash?: EventOf<"stop">;
}

/** From when a server last ran until it was killed. */
export interface Crash extends Period {
  host: string;
  losesData: boolean;
  restartedAt: number;
}

/** From a promotion until only one server is a primary again. */
export interface Failover extends Period {
  promotions: EventOf<"role">[];
}

/** How long a client may need to reconnect after a fault. */
const RECONNECT_TIME = 5000;

/** TCP doubles its delay with each retransmission, so a packet can be as late again as the fault was long. */
function withAftermath({ from, to }: Period): Period {
  return { from, to: to + (to - from) + RECONNECT_TIME };
}

export class Timeline {
  readonly crashes: Crash[];
  readonly failovers: Failover[];
  readonly #links: BrokenLink[];
  readonly #stops: Stop[];
  readonly #roles: EventOf<"role">[];
  readonly #clockSteps: EventOf<"clock">[];

  /** `events` are in the order in which they happened. */
  constructor(events: readonly Event[]) {
    this.#links = brokenLinksIn(events);
    this.#stops = stopsIn(events);
    this.#clockSteps = events.filter((event) => event.type === "clock");
    this.#roles = events.filter((event) => event.type === "role");
    this.failovers = failoversIn(this.#roles);
    this.crashes = this.#stops.flatMap(({ host, crash, possible }) =>
      crash ? { host, from: possible.from, to: crash.at, losesData: crash.losesData, restartedAt: possible.to } : [],
    );
  }

  /** Whether a message between these hosts may have been lost or delayed at some time in the period. */
  wasDisturbed(one: string, other: string, period: Period): boolean {
    return this.#disturbancesBetween(one, other).some((disturbance) => overlap(disturbance, period));
  }

  /** Until when a message that was sent in the period may be under way. A fault before then delays it further. */
  delayedUntil(one: string, other: string, sent: Period): number {
    const disturbances = this.#disturbancesBetween(one, other).sort((a, b) => a.from - b.from);
    return disturbances.reduce((until, { from, to }) => (from <= until ? Math.max(until, to) : until), sent.to);
  }

  /** Whether a request to `server` and its response cannot both have arrived within the period. */
  wasUnreachable(server: string, sender: string, period: Period): boolean {
    const cuts = this.#linksBetween(sender, server).filter(({ percent }) => percent === 100);
    return [...cuts, ...this.#stopsOf(server)].some(({ certain }) => contains(certain, period));
  }

  /** Whether the server was known to be a replica throughout the period. */
  wasReplica(server: string, period: Period): boolean {
    const changes = this.#roles.filter((change) => change.server === server);
    return changes.some(
      ({ role, at }, index) =>
        role === "replica" && contains({ from: at, to: changes[index + 1]?.since ?? Infinity }, period),
    );
  }

  /** By how much a server's clock may have been set back in the period. */
  setBackDuring(period: Period): number {
    const steps = this.#clockSteps.filter(({ since, at }) => overlap({ from: since, to: at }, period));
    return steps.reduce((sum, { setBack }) => sum + setBack, 0);
  }

  #disturbancesBetween(one: string, other: string): Period[] {
    const interruptions = [...this.#linksBetween(one, other), ...this.#stopsOf(one), ...this.#stopsOf(other)];
    return interruptions.map(({ possible }) => withAftermath(possible));
  }

  #linksBetween(one: string, other: string): BrokenLink[] {
    return this.#links.filter(({ hosts }) => hosts.includes(one) && hosts.includes(other));
  }

  #stopsOf(host: string): Stop[] {
    return this.#stops.filter((stop) => stop.host === host);
  }
}

function beginningAt({ since, at }: { since: number; at: number }): Interruption {
  return { certain: { from: at, to: Infinity }, possible: { from: since, to: Infinity } };
}

function brokenLinksIn(events: readonly Event[]): BrokenLink[] {
  const all: BrokenLink[] = [];
  const open = new Map<string, BrokenLink>();

  for (const event of events.filter((each) => each.type === "partition")) {
    const links = new Map(event.links.map((link) => [`${link.from}>${link.to} ${link.percent}`, link]));

    for (const [key, link] of open) {
      if (links.has(key)) continue;
      link.certain.to = event.since;
      link.possible.to = event.at;
      open.delete(key);
    }

    for (const [key, { from, to, percent }] of links) {
      if (open.has(key)) continue;
      const link: BrokenLink = { hosts: [from, to], percent, ...beginningAt(event) };
      open.set(key, link);
      all.push(link);
    }
  }
  return all;
}

function stopsIn(events: readonly Event[]): Stop[] {
  const all: Stop[] = [];

  for (const event of events.filter((each) => each.type === "stop" || each.type === "run")) {
    let stop = all.find(({ host, certain }) => host === event.host && certain.to === Infinity);

    if (event.type === "run") {
      if (stop) stop.certain.to = stop.possible.to = event.at;
      continue;
    }

    if (!stop) {
      stop = { host: event.host, ...beginningAt(event) };
      all.push(stop);
    }
    if (event.how === "crash") stop.crash ??= event;
  }
  return all;
}

function failoversIn(roles: readonly EventOf<"role">[]): Failover[] {
  const all: Failover[] = [];
  const primaries = new Set<string>();
  let current: Failover | undefined;

  for (const change of roles) {
    const { server, role, since, at } = change;
    if (role === "primary") primaries.add(server);
    else primaries.delete(server);

    if (primaries.size <= 1) {
      if (current) current.to = at;
      current = undefined;
      continue;
    }

    if (!current) {
      current = { from: since, to: Infinity, promotions: [] };
      all.push(current);
    }
    if (role === "primary") current.promotions.push(change);
  }
  return all;
}
