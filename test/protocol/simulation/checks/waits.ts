// Checks the waiters. Each one must join the queue, report its waiting time accurately, keep its entry or restore it
// within 5 seconds, and take its turn within a second or at its next poll. These times count from the end of the last
// fault that delayed the waiter's requests. A lost notification does not count as such a fault, apart from one limit of
// shared locks. While the heartbeat of its process is overdue, a waiter may lose its entry, and has 5 seconds to take
// its turn. See docs/internals/protocol.md#known-limits.
import { termsOf } from "../../../../src/protocol/token.ts";
import type { Client } from "../application/client.ts";
import { labelOf } from "../world/command.ts";
import type { Execution, Message } from "../world/network.ts";
import type { Server } from "../world/server.ts";
import type { Holding } from "./facts.ts";
import { lockEndOf } from "./holdings.ts";
import { type Company, companyOf, idOf, listPermitExpiries } from "./lock-state.ts";
import { Pacing } from "./pacing.ts";
import { isQueued, PLACE_TTL } from "./queue.ts";
import type { Witness } from "./witness.ts";

/** The longest interval between requests of a subscribed process, and of any single waiter, in milliseconds. */
const HEARTBEAT = 1000;
const RAREST = 5000;

/**
 * How long a polling caller waits before it joins the queue, in ms, if the lock passes directly between holders.
 * An exclusive caller waits for a quarter of its `wait` if that is less.
 */
const QUEUE_AFTER = 1000;

/** For how long after a release a streak may keep its own client's patient callers waiting, in milliseconds. */
export const YIELD_AFTER_RELEASE = 50;

/** A call can only be patient if it starts within this many milliseconds after a hold of its own client. */
const LONGEST_GAP = 1000;

/** How long a caller with this `wait` may stay out of the queue behind its own client's loop, in milliseconds. */
export const patienceOf = ({ wait = 10_000 }: Pick<Caller, "wait">): number => Math.min((wait - 10_000) / 2, 300_000);

/** A request that does not join the queue, and its repeats. */
interface Poll {
  /** When its first copy was sent, on its client's monotonic clock. */
  sentAt: number;
  lastCopy?: Promise<unknown>;
  /** Whether any copy has had a reply, or the last one has failed. */
  hasEnded: boolean;
}

/** A call that acquires one lock or several. */
interface Caller {
  label: string;
  client: Client;
  fair: boolean;
  ttl: number;
  renew: boolean;
  /** Its `wait` option, in milliseconds. */
  wait?: number;
}

interface Call extends Caller {
  /** On its client's running clock. */
  calledAt: number;
}

/** A call's wait for one of its locks. Times are in simulation time, and `Infinity` means never. */
interface Wait extends Call {
  lock: string;
  pacing: Pacing;
  /** When it began, on its client's monotonic clock. */
  began: number;
  /** The token of its last request, and the longest delay before its process sends the next one. */
  token: string;
  pause: number;
  /** Whether Redis has ever queued it, and whether it has definitely received a reply that says so. */
  hasQueued: boolean;
  knows: boolean;
  /** When the first reply arrived that said it is queued, with any token. */
  firstQueuedAt: number;
  /** When the first reply arrived that said this token is queued. */
  queuedAt: number;
  /** When the first such reply arrived that the caller cannot have discarded after a timeout. */
  knownAt: number;
  /** Whether a reply has told this polling caller to join the queue. */
  mustQueue: boolean;
  /** Its last request, if that was a poll. */
  poll: Poll | undefined;
  /** When its queue entry expires. */
  lapses: number;
  /** When it lost its queue entry. */
  lostAt: number;
  /** When the lock is free for it, has a permit for it or is handed to it, unless another request comes first. */
  turnAt: number;
  endedAt: number;
}

/** Checks that waiters send the right requests at the right times. `queue.ts` checks the server's side. */
export class Waits {
  readonly #witness: Witness;
  /** The calls that have not ended, by label. */
  readonly #callers = new Map<string, Call>();
  /** The latest wait of each call for each lock. */
  readonly #all = new Map<string, Wait>();
  readonly #byToken = new Map<string, Wait>();
  readonly open: Set<Wait> = new Set();
  /** The labels of all calls with `fair`, including those that have ended. */
  readonly fairLabels: Set<string> = new Set();

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  get #now(): number {
    return this.#witness.world.timeline.now;
  }

  /** Returns the wait that has requested a lock with this token, or else its call's latest wait for that lock. */
  find(token: string, lock: string): Wait | undefined {
    return this.#byToken.get(token) ?? this.#all.get(`${labelOf(token)} ${lock}`);
  }

  /** Starts a call for one lock. */
  begin(caller: Caller, lock: string): Wait {
    return this.#beginWait(this.beginCall(caller), lock);
  }

  /** A multi-key call only starts its wait for a lock with a request for that lock alone. */
  beginCall(caller: Caller): Call {
    const call = { ...caller, calledAt: caller.client.clock.running() };
    this.#callers.set(caller.label, call);
    if (caller.fair) this.fairLabels.add(caller.label);
    return call;
  }

  #beginWait(caller: Call, lock: string): Wait {
    const { label, client } = caller;
    const wait: Wait = {
      ...caller,
      lock,
      pacing: new Pacing(client, this.#witness.world.timeline, caller),
      began: client.clock.face.monotonic(),
      token: "",
      pause: 0,
      hasQueued: false,
      knows: false,
      firstQueuedAt: Infinity,
      queuedAt: Infinity,
      knownAt: Infinity,
      mustQueue: false,
      poll: undefined,
      lapses: Infinity,
      lostAt: Infinity,
      turnAt: Infinity,
      endedAt: Infinity,
    };
    this.#all.set(`${label} ${lock}`, wait);
    this.open.add(wait);
    return wait;
  }

  end(label: string): void {
    this.#callers.delete(label);
    for (const wait of this.#openWaitsOf(label)) this.#endWait(wait);
  }

  /** A multi-key call has got one of its locks. */
  acquired(label: string, lock: string): void {
    for (const wait of this.#openWaitsOf(label)) if (wait.lock === lock) this.#endWait(wait);
  }

  #openWaitsOf(label: string): Wait[] {
    return [...this.open].filter((wait) => wait.label === label);
  }

  #endWait(wait: Wait): void {
    this.open.delete(wait);
    wait.endedAt = this.#now;
    this.#checkTimes(wait);
  }

  /** Invariant 12: a request reports its call's true wait time. Invariant 15: a caller joins the queue. */
  asks(lock: string, [token = "", , , address, placeTtl, waited]: readonly string[]): void {
    const caller = this.#callers.get(labelOf(token));
    if (!caller) return;
    const { label, client } = caller;
    const wait = this.#openWaitsOf(label).find((each) => each.lock === lock) ?? this.#beginWait(caller, lock);
    this.#byToken.set(token, wait);

    if (wait.token !== token) {
      wait.queuedAt = wait.knownAt = Infinity;
      wait.poll = undefined;
    }
    wait.token = token;
    if (!placeTtl) {
      this.#checkPoll(wait);
      return;
    }
    wait.poll = undefined;
    // A polling caller's entry lasts longer, by the amount that its next delay may exceed the heartbeat interval.
    const longer = address === idOf(token) ? Number(placeTtl) - PLACE_TTL : 0;
    wait.pause = Math.min(HEARTBEAT + longer, rarestOf(client));
    const truly = client.clock.face.monotonic() - wait.began;
    if (waited ? !wait.hasQueued || Math.abs(Number(waited) - truly) > 1 : wait.knows)
      this.#witness.fail("queueOrder", `${label} reports a wait of "${waited}" ms, after ${truly.toFixed(0)} ms`);
  }

  /** A repeat is the same command as its original, so only the original has to be sent while polling is allowed. */
  #checkPoll(wait: Wait): void {
    const { label, client, poll, pacing } = wait;
    const now = client.clock.face.monotonic();
    const isRepeat = poll && !poll.hasEnded && pacing.mayRepeatAfter(now - poll.sentAt);
    if (isRepeat) return;

    wait.poll = { sentAt: now, hasEnded: false };
    if ((wait.mustQueue || wait.knows) && now > client.pollsUntil)
      this.#witness.fail("queueEntry", `${label} polls instead of joining the queue`);
  }

  /** Observes the reply to the request that was just passed to `asks`, after which the next poll is a new one. */
  watch(token: string, reply: Promise<unknown>): void {
    const poll = this.#byToken.get(token)?.poll;
    if (!poll) return;

    poll.lastCopy = reply;
    const onReply = () => {
      poll.hasEnded = true;
    };
    const onFailure = () => {
      if (reply === poll.lastCopy) poll.hasEnded = true;
    };
    reply.then(onReply, onFailure);
  }

  replied({ token, lock, kind, askedAt, client }: Message, reply: unknown): void {
    const wait = this.find(token, lock);
    if (!wait || !Array.isArray(reply)) return;
    if (token === wait.token && isQueued(reply)) wait.queuedAt = Math.min(wait.queuedAt, this.#now);
    wait.firstQueuedAt = Math.min(wait.firstQueuedAt, wait.queuedAt);
    if (this.#settled(wait) > askedAt) return;
    wait.knows ||= isQueued(reply);
    if (token === wait.token && isQueued(reply)) wait.knownAt = Math.min(wait.knownAt, this.#now);
    const starves = reply[0] === (kind === "shared-acquire" ? "busy" : "relayed");
    const now = client.clock.face.monotonic();
    // Even a prompt reply to a repeat can come too late for the attempt.
    if (wait.poll && wait.pacing.mayGiveUpAfter(now - wait.poll.sentAt)) return;

    const waited = now - wait.began;
    if (!starves || this.#witness.requests.thieves.has(wait.label)) return;

    const queueAfter = kind === "acquire" ? Math.min(QUEUE_AFTER, (wait.wait ?? Infinity) / 4) : QUEUE_AFTER;
    if (kind === "acquire" && this.#mayYieldToLoop(wait, waited)) this.#witness.count("loop: a patient caller polled");
    else wait.mustQueue ||= waited > queueAfter + this.#slack(client);
  }

  /**
   * Whether it has followed a hold of its own polling client and is still patient, and that client holds the lock without
   * `fair`, or has just done so.
   */
  #mayYieldToLoop(wait: Wait, waited: number): boolean {
    const { client, lock, calledAt } = wait;
    if (waited >= patienceOf(wait) || client.plan.listens) return false;

    const own = [...this.#witness.holdings].filter(
      (each) => each.client === client && each.token.lock === lock && !this.fairLabels.has(each.token.label),
    );
    const hasEndedWithin = (ms: number, time: number) => (holding: Holding) =>
      lockEndOf(holding) > time - ms - this.#slack(client);
    const earlier = own.filter(({ endedAt = Infinity }) => endedAt <= calledAt);
    if (!earlier.some(hasEndedWithin(LONGEST_GAP, calledAt))) return false;
    return own.some(hasEndedWithin(YIELD_AFTER_RELEASE, client.clock.running()));
  }

  executed({ message, server, reply, companyAfter }: Execution): void {
    const wait = this.find(message.token, message.lock);
    if (wait && isQueued(reply)) wait.hasQueued = true;
    for (const each of this.open) if (each.lock === message.lock) this.#look(each, server, companyAfter);
  }

  /** Called when a fault may have changed the server's keys or its clock. */
  changed(server: Server): void {
    for (const wait of this.open) this.#look(wait, server, companyOf(server, wait.lock));
  }

  /** Checks the time since the previous call, then updates the waiter's deadlines from the current keys. */
  #look(wait: Wait, server: Server, company: Company): void {
    if (!wait.hasQueued) return;
    this.#checkTimes(wait);
    const now = this.#now;
    const clock = server.clock();
    const at = (moment: number) => now + (moment - clock) / server.rate;
    const place = company.queue.find(({ token, lapses }) => token === wait.token && lapses > clock);
    if (wait.lapses <= now) this.#witness.count("queue entry: expired");
    wait.lapses = place ? at(place.lapses) : Infinity;
    wait.lostAt = place || company.places.has(wait.token) ? Infinity : Math.min(wait.lostAt, now);
    const isHanded = company.handed.has(wait.token) && !this.#isOverlooked(wait, company);
    const turnAt = isHanded ? now : place ? at(opensAt(company, wait.token)) : Infinity;
    wait.turnAt = turnAt > now ? turnAt : Math.min(wait.turnAt, now);
  }

  /** Whether it was admitted to a shared lock while its process may consider another waiter to be first. */
  #isOverlooked({ client, lock, knownAt }: Wait, { fence, places }: Company): boolean {
    if (!fence || !sharesHeartbeat(client)) return false;
    return [...this.open].some(
      (other) => other.client === client && other.lock === lock && other.queuedAt < knownAt && !places.has(other.token),
    );
  }

  #checkTimes(wait: Wait): void {
    const { label, client, pause, lapses, lostAt, turnAt } = wait;
    const witness = this.#witness;
    const now = this.#now;
    const settled = Math.max(this.#settled(wait), this.#resumesAt(wait));
    const exceeds = (from: number, to: number, ms: number) =>
      to - Math.max(from, settled) > ms / client.plan.clock.rate + this.#slack(client);
    const missesHeartbeat = (from: number, to: number) =>
      exceeds(from, to, pause) && exceeds(this.#heartbeatResumesAt(wait), to, pause);

    if (missesHeartbeat(turnAt, now) || exceeds(turnAt, now, rarestOf(client)))
      witness.failIfKept("handover", `the lock waits for ${label} for ${(now - turnAt).toFixed(0)} ms`);
    if (lapses <= now && missesHeartbeat(0, lapses))
      witness.failIfKept("handover", `the queue entry of ${label} expires although the waiter is alive`);
    if (exceeds(lostAt, now, rarestOf(client)))
      witness.fail("queueEntry", `${label} has had no queue entry for ${(now - lostAt).toFixed(0)} ms`);
  }

  /** When the waiter must be back on schedule after it last kept waiting for an overdue reply. */
  #resumesAt({ pacing }: Wait): number {
    return pacing.lastOvertimeAt;
  }

  /** The same for its heartbeat, which an earlier waiter of the same kind in its process may be sending. */
  #heartbeatResumesAt({ client, lock, token, knownAt }: Wait): number {
    if (!sharesHeartbeat(client)) return -Infinity;

    const earlierWaits = [...this.#all.values()]
      .filter((other) => other.client === client && other.lock === lock)
      .filter((other) => isShared(other.token) === isShared(token) && other.firstQueuedAt < knownAt);
    return Math.max(...earlierWaits.map((other) => Math.min(this.#resumesAt(other), other.endedAt)));
  }

  /** An allowance for network latency and late timers, including an extra round trip after NOSCRIPT. */
  #slack({ clock }: Client): number {
    return 8 * this.#witness.world.plan.trip + 4 * clock.lateness + 25;
  }

  /** The time since which no fault has delayed this waiter's requests or their replies. */
  #settled({ client, ttl }: Wait): number {
    const { clock, plan } = client;
    // If the timeout is shorter than a round trip, no reply gets through.
    const timeout = Math.min(plan.commandTimeout, ttl) / plan.clock.rate;
    const isHasty = timeout < 4 * this.#witness.world.plan.trip + clock.lateness + 2;
    if (client.dead || clock.paused || isHasty) return Infinity;
    const awake = clock.pausedUntil + plan.commandTimeout + plan.retry.max + this.#slack(client);
    return Math.max(client.unsettledUntil, clock.pausedUntil > 0 ? awake : 0);
  }
}

/** A Worker that spreads its polls may sleep for longer than other waiters. */
const rarestOf = ({ plan }: Client): number => (plan.spreads ? plan.retry.max : RAREST);

const isShared = (token: string): boolean => termsOf(token).isShared;

/** Whether one waiter sends the heartbeat for the other waiters in its process. */
function sharesHeartbeat({ plan }: Client): boolean {
  return Boolean(plan.shares && plan.listens);
}

/** When the lock expires, or has enough free permits with no earlier waiter left, on the server's clock. */
function opensAt({ expires, fence, places, queue }: Company, token: string): number {
  if (!fence || !isShared(token)) return expires;
  const { limit, weight } = termsOf(token);
  const room = listPermitExpiries(places).sort((one, other) => other - one)[limit - weight] ?? 0;
  const rank = queue.findIndex((place) => place.token === token);
  return Math.min(expires, Math.max(room, ...queue.slice(0, rank).map(({ lapses }) => lapses)));
}
