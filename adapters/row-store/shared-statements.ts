// Lets the steps that would wait for a connection share a statement. See "Shared statements" in
// docs/internals/row-stores.md.
import type { Slot } from "./limiter.ts";
import type { SendTogether } from "./store.ts";

/**
 * Each grant takes an advisory lock, and by default PostgreSQL has room for 64 locks per connection. This must also stay
 * within the range of 1,000 steps with which `severalSteps` keeps the planner from scanning the table.
 */
const MAX_ROWS = 48;

/** Enough steps to fill the next statements, and few enough that an overload still reaches the limiter's queues. */
const MAX_WITHOUT_SLOT = 128;

/** How long a statement counts as a busy connection, in milliseconds. postgres.js 3 may never settle one after a reset. */
const HUNG_AFTER = 1000;

/** How a store sends one kind of request. */
export interface Statements<Request, Result> {
  /** @default 48 */
  readonly maxRows?: number | undefined;
  run(request: Request): Promise<Result>;
  runTogether(requests: Request[]): ReturnType<SendTogether<Request, Result>>;
}

interface Shareable<Request, Result> {
  readonly lock: string;
  /** Only requests of the same group share a statement, so they must have the same `statements`. */
  readonly group: string;
  readonly statements: Statements<Request, Result>;
  readonly request: Request;
  readonly slot: Slot;
}

interface Member extends Shareable<unknown, unknown> {
  hasSlot: boolean;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/** Sends at most one statement per connection. Whatever arrives meanwhile goes into the next, which waits for nobody. */
export class SharedStatements {
  readonly #connections: number;
  /** When each statement was sent, by `performance.now()`, oldest first. */
  readonly #running = new Set<{ sentAt: number }>();
  /** Oldest first. */
  #waiting: Member[] = [];
  #membersWithoutSlot = 0;
  /** Only set while steps are waiting. */
  #hungTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(connections: number) {
    this.#connections = connections;
  }

  run<Request, Result>({ lock, group, statements, request, slot }: Shareable<Request, Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const member: Member = { lock, group, statements, request, slot, hasSlot: true, resolve, reject };
      this.#waiting.push(member);

      this.#sendWaiting();
      if (this.#waiting.at(-1) === member) this.#giveUpSlot(member);
    });
  }

  #giveUpSlot(member: Member): void {
    if (!member.hasSlot) return;
    if (this.#membersWithoutSlot >= MAX_WITHOUT_SLOT) return;

    member.hasSlot = false;
    this.#membersWithoutSlot++;
    member.slot.giveUp();
  }

  #sendWaiting(): void {
    while (this.#waiting.length > 0 && this.#running.size < this.#connections) void this.#send(this.#takeNextGroup());

    if (this.#waiting.length > 0) this.#watchOldest();
    else this.#stopWatching();
  }

  #takeNextGroup(): Member[] {
    const { group, statements } = this.#waiting[0] as Member;
    const { maxRows = MAX_ROWS } = statements;
    const byLock = new Map<string, Member>();
    let takesSlot = false;

    for (const member of this.#waiting) {
      if (byLock.size === maxRows) break;
      if (member.group !== group) continue;
      // A row may only appear once, or one token's grant could be reported for another.
      if (byLock.has(member.lock)) continue;
      // A statement that never settles keeps its slots, so it gets no more of them than any other.
      if (member.hasSlot && takesSlot) continue;

      byLock.set(member.lock, member);
      takesSlot ||= member.hasSlot;
    }

    this.#waiting = this.#waiting.filter((member) => byLock.get(member.lock) !== member);
    return [...byLock.values()];
  }

  /** Never rejects. */
  async #send(members: Member[]): Promise<void> {
    const statement = { sentAt: performance.now() };
    this.#running.add(statement);
    try {
      await this.#runAndResolve(members);
    } catch (error) {
      for (const member of members) member.reject(error);
    }

    this.#running.delete(statement);
    this.#membersWithoutSlot -= members.filter(({ hasSlot }) => !hasSlot).length;
    // A renewal may be waiting for one of these slots.
    for (const member of this.#waiting) this.#giveUpSlot(member);
    this.#sendWaiting();
  }

  async #runAndResolve(members: Member[]): Promise<void> {
    const { statements } = members[0] as Member;
    const requests = members.map(({ request }) => request);
    // A lone step's own statement costs the server less.
    const results =
      requests.length === 1 ? [await statements.run(requests[0])] : await statements.runTogether(requests);

    for (const [index, member] of members.entries()) member.resolve(results?.[index] ?? this.#runAlone(member));
  }

  /** One row that the database rejects must only fail its own call. */
  async #runAlone({ statements, request, slot }: Member): Promise<unknown> {
    await slot.retake();
    return statements.run(request);
  }

  #watchOldest(): void {
    if (this.#hungTimer) return;

    const [oldest] = this.#running;
    if (!oldest) return;

    const onHung = () => {
      this.#hungTimer = undefined;
      this.#running.delete(oldest);
      this.#sendWaiting();
    };
    this.#hungTimer = setTimeout(onHung, Math.max(0, oldest.sentAt + HUNG_AFTER - performance.now()));
  }

  #stopWatching(): void {
    clearTimeout(this.#hungTimer as ReturnType<typeof setTimeout>);
    this.#hungTimer = undefined;
  }
}
