import { LINE, RECORD } from "../../src/redis/keys.ts";
import type { Store } from "../twins/store.ts";

/** The row of one name, as drivers return it. A name without a row has only the time. */
export interface Row {
  /** The database's time, in microseconds since 1970. */
  time: unknown;
  version?: unknown;
  /** How often waiters have changed the line, and nothing else, since this version. */
  revision?: unknown;
  /** The fence that a guard compares: that of the last grant, 0 if it had none. */
  fence?: unknown;
  /** JSON: what Redis has under each key of the name, by the key's prefix. */
  state?: string | null;
}

/** What to write. */
export interface Change {
  /** The version that was read, 0 if there was no row. */
  from: number;
  /** The revision that was read, or -1 to write over any. */
  revision: number;
  /** The new version and revision, the fence, when the lock expires, when the row may be deleted, the state. */
  columns: string[];
  /** `grant`: the lock gets another holder. `lazy`: a crash may forget it, as ttls end locks and waiters come back. */
  kind: "grant" | "durable" | "lazy";
  messages: [channel: string, message: string][];
}

/** What a script does to the keys of one name. */
export type Step = (store: Store) => unknown;

type Entry = [value: string, expires: number];

const LOCK = "";
const HOUR = 3_600_000;

/** For how long a free lock seems taken while a guarded transaction is open, in milliseconds. */
const GUARDED = 100;

/**
 * After so many conflicts a write overwrites changes of the line alone, which their waiters restore. Otherwise many waiters
 * would starve a distant holder. A renewal has a deadline, while a release should see the newest waiter.
 */
const YIELDS = { besideLine: 1, withLine: 4 };

/** The token in a lock's value. A shared lock has none: each new one has a new fence. */
const holderOf = (value = "") => value.replace(/^[.?]|^t\d+:$/, "");

/** A copy of a row, which steps read and change. */
export class Draft implements Store {
  readonly #lock: string;
  readonly #row: Row;
  readonly #now: number;
  #time: number;
  #fence: number;
  #entries: Map<string, Entry>;
  /** The entries as they were read. */
  readonly #read: Map<string, Entry>;
  #messages: Change["messages"] = [];
  /** Absent as long as there is nothing to write. */
  #kind: Change["kind"] | undefined;
  /** What a step reads in place of what is stored. */
  #disguise = new Map<string, Entry>();

  constructor(lock: string, row: Row) {
    this.#lock = lock;
    this.#row = row;
    this.#time = Number(row.time);
    this.#now = Math.floor(this.#time / 1000);
    this.#fence = Number(row.fence ?? 0);
    this.#entries = new Map(Object.entries<Entry>(JSON.parse(row.state ?? "{}")));
    this.#read = new Map(this.#entries);
    // The record lasts as long as the row, so that no fence comes twice while a guard may compare it.
    const record = this.#entries.get(RECORD);
    if (record) record[1] = Math.max(record[1], this.#now);
  }

  /** Runs a step, and returns its reply. Returns nothing and changes nothing if it grants the lock, but may not. */
  run(step: Step, { mayGrant }: { mayGrant: boolean }): { reply: unknown } | undefined {
    const [entries, messages, kind] = [new Map(this.#entries), [...this.#messages], this.#kind];
    const [holder, fence] = this.#grant();
    const reply = step(this);
    const [newHolder, newFence] = this.#grant();
    if (newFence <= fence && (!newHolder || newHolder === holder)) return { reply };
    if (!mayGrant) {
      [this.#entries, this.#messages, this.#kind] = [entries, messages, kind];
      return undefined;
    }
    this.#kind = "grant";
    this.#fence = newFence > fence ? newFence : 0;
    return { reply };
  }

  /** Runs a step so that it has nobody to grant the lock to: a request finds a free lock taken, a release no waiter. */
  runWithoutGrant(step: Step): { reply: unknown } | undefined {
    if (this.#live(LOCK)) this.#disguise.set(LINE, ["", 0]);
    else this.#disguise.set(LOCK, [".", this.#now + GUARDED]);
    const ran = this.run(step, { mayGrant: false });
    this.#disguise.clear();
    return ran;
  }

  /** What to write, if anything, after so many conflicts. */
  change(conflicts: number): Change | undefined {
    if (!this.#kind) return undefined;
    const from = Number(this.#row.version ?? 0);
    const living = [...this.#entries].filter(([prefix]) => this.#live(prefix));
    // In whole hours: an update that changes no indexed column is much cheaper.
    const lives = Math.ceil(Math.max(this.#now, ...living.map(([, [, expires]]) => expires)) / HOUR) * HOUR;
    // No version may come twice, even if the row was deleted, or a crash forgot a write that somebody has read.
    const version = Math.max(from + 1, this.#time);
    const revision = Number(this.#row.revision ?? 0);
    const changed = [...this.#read.keys(), ...this.#entries.keys()].filter(
      (prefix) => this.#read.get(prefix) !== this.#entries.get(prefix),
    );
    const isRevision = from && changed.every((prefix) => prefix === LINE);
    const insists = !isRevision && conflicts >= (changed.includes(LINE) ? YIELDS.withLine : YIELDS.besideLine);
    const columns = [
      ...(isRevision ? [from, revision + 1] : [version, 0]),
      this.#fence,
      this.#live(LOCK)?.[1] ?? 0,
      lives,
      JSON.stringify(Object.fromEntries(living)),
    ];
    return {
      from,
      revision: insists ? -1 : revision,
      columns: columns.map(String),
      kind: this.#kind,
      messages: this.#messages,
    };
  }

  #grant(): [holder: string, lastFence: number] {
    return [holderOf(this.#live(LOCK)?.[0]), Number.parseInt(this.#live(RECORD)?.[0] ?? "", 10) || 0];
  }

  #live(prefix: string): Entry | undefined {
    const entry = this.#disguise.get(prefix) ?? this.#entries.get(prefix);
    return entry && this.#now <= entry[1] ? entry : undefined;
  }

  /** All keys of a name end with the lock's. A script may lack a key that its twin reads. */
  #prefixOf(key: string | undefined): string {
    return key?.slice(0, -this.#lock.length) ?? "none";
  }

  time(): number {
    return this.#time++;
  }

  get(key: string): string | undefined {
    return this.#live(this.#prefixOf(key))?.[0];
  }

  set(key: string, value: string, px: number): void {
    const prefix = this.#prefixOf(key);
    this.#entries.set(prefix, [value, this.#now + px]);
    if (prefix !== LINE && this.#kind !== "grant") this.#kind = "durable";
    this.#kind ??= "lazy";
  }

  delete(key: string): void {
    if (this.#entries.delete(this.#prefixOf(key))) this.#kind ??= "lazy";
  }

  pttl(key: string): number {
    const entry = this.#live(this.#prefixOf(key));
    return entry ? entry[1] - this.#now : -2;
  }

  prolong(key: string, px: number): void {
    const value = this.get(key);
    if (value !== undefined && px > this.pttl(key)) this.set(key, value, px);
  }

  keys(): string[] {
    return [...this.#entries.keys()].filter((prefix) => this.#live(prefix)).map((prefix) => prefix + this.#lock);
  }

  publish(channel: string, message: string): void {
    this.#messages.push([channel, message]);
    this.#kind ??= "lazy";
  }
}
