// Lets the fast paths that would wait for a connection share a statement. See "Shared statements" in
// docs/internals/row-stores.md.
import type { Slot } from "./limiter.ts";
import type { FastPath, FastPaths, Found } from "./store.ts";

/**
 * Each grant takes an advisory lock, and by default PostgreSQL has room for 64 locks per connection. This must also stay
 * within the range of 1,000 steps with which `severalSteps` keeps the planner from scanning the table.
 */
const MAX_ROWS = 48;

/** Enough steps to fill the next statements, and few enough that an overload still reaches the limiter's queues. */
const MAX_WITHOUT_SLOT = 128;

/** How long a statement counts as a busy connection, in milliseconds. postgres.js 3 may never settle one after a reset. */
const HUNG_AFTER = 1000;

interface Member {
  readonly lock: string;
  readonly path: FastPath;
  readonly slot: Slot;
  hasSlot: boolean;
  resolve(found: Found | Promise<Found>): void;
  reject(error: unknown): void;
}

/** Sends at most one statement per connection. Whatever arrives meanwhile goes into the next, which waits for nobody. */
export class SharedStatements {
  readonly #fastPaths: FastPaths;
  readonly #connections: number;
  /** When each statement was sent, by `performance.now()`, oldest first. */
  readonly #running = new Set<{ sentAt: number }>();
  /** Oldest first. */
  #waiting: Member[] = [];
  #membersWithoutSlot = 0;
  /** Only set while steps are waiting. */
  #hungTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(fastPaths: FastPaths, connections: number) {
    this.#fastPaths = fastPaths;
    this.#connections = connections;
  }

  run(lock: string, path: FastPath, slot: Slot): Promise<Found> {
    return new Promise((resolve, reject) => {
      const member = { lock, path, slot, hasSlot: true, resolve, reject };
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
    const group = this.#waiting[0]?.path.group;
    const byLock = new Map<string, Member>();
    let takesSlot = false;

    for (const member of this.#waiting) {
      if (byLock.size === MAX_ROWS) break;
      if (member.path.group !== group) continue;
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
    const paths = members.map(({ path }) => path);
    // A lone step's own statement costs the server less.
    const found =
      paths.length === 1 ? [await this.#fastPaths.run(paths[0] as FastPath)] : await this.#fastPaths.runTogether(paths);

    for (const [index, member] of members.entries()) member.resolve(found?.[index] ?? this.#runAlone(member));
  }

  /** One name that the database rejects must only fail its own call. */
  async #runAlone({ path, slot }: Member): Promise<Found> {
    await slot.retake();
    return this.#fastPaths.run(path);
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
