import { RECEIPT_TTL } from "../../src/protocol/formats.ts";
import { QUEUE_PREFIX, RECORD_PREFIX } from "../../src/protocol/keys.ts";
import { sharedFenceOf, withoutMarker } from "../../src/protocol/token.ts";
import type { Keyspace, ReceiptLists } from "../js-scripts/keyspace.ts";
import { readRecord } from "../js-scripts/record.ts";
import { SortedSet } from "../js-scripts/sorted-set.ts";
import { type Change, type Entry, HOUR, type Row, type State } from "./row.ts";

/** The JavaScript port of a script, bound to its keys and arguments. Returns the script's reply. */
export type BoundScript = (store: Keyspace) => unknown;

export const LOCK_ENTRY_PREFIX = "";

/** The prefix of the entry that lists the lock's last receipts. */
export const RECEIPTS_PREFIX = "receipts:";

interface LiveEntry {
  value: string;
  /** In milliseconds since 1970. */
  expires: number;
}

/** The token in a lock's value. A shared lock has none, but it gets a new fencing token each time it is opened. */
const holderOf = (value = ""): string => (sharedFenceOf(value) ? "" : withoutMarker(value));

/** An in-memory copy of a row, which scripts read and change as if it were Redis. */
export class Draft implements Keyspace {
  /** Limits the heartbeats of a queue to about ten writes a second, however long it is. */
  readonly queueSlack = 100;
  readonly receiptLists: ReceiptLists = {
    get: () => this.#liveEntry(RECEIPTS_PREFIX)?.value ?? "",
    set: (_lock, list) => this.#setReceipts(list),
  };
  /** The database's time, in milliseconds since 1970. */
  readonly now: number;
  readonly #lock: string;
  readonly #row: Row;
  readonly #latestNow: number;
  #time: number;
  #fence: number;
  #entries: Map<string, Entry>;
  #messages: Change["messages"] = [];
  /** Undefined until there is something to write. */
  #kind: Change["kind"] | undefined;
  /** Entries that a script reads instead of the stored ones. */
  #overrides: State = {};
  /** The sorted sets in use by key, each with a TTL once it has to be stored. A batch of steps parses each one once. */
  readonly #sortedSets = new Map<string, { value: SortedSet; px?: number }>();

  /** If the row's time is old, `latestNow` is the latest that the database's time can be, in milliseconds. */
  constructor(lock: string, row: Row, latestNow?: number) {
    this.#lock = lock;
    this.#row = row;
    this.#time = row.time;
    this.now = Math.floor(row.time / 1000);
    this.#latestNow = latestNow ?? this.now;
    this.#fence = row.fence;
    this.#entries = new Map(Object.entries(row.state));

    // The record lasts as long as the row, so that no fencing token is reused while a guard may compare it.
    const record = this.#entries.get(RECORD_PREFIX);
    if (record) {
      const [value, expires] = record;
      this.#entries.set(RECORD_PREFIX, [value, Math.max(expires, this.now)]);
    }
  }

  get isChanged(): boolean {
    this.#storeSorted();
    return !!this.#kind;
  }

  /** Makes the row be written durably, even if nothing in it has changed. */
  touch(): void {
    if (this.#kind !== "grant") this.#kind = "durable";
  }

  get isHeld(): boolean {
    return !!this.#liveEntry(LOCK_ENTRY_PREFIX);
  }

  run(script: BoundScript): { reply: unknown } {
    const before = this.#lastGrant();
    const reply = script(this);
    const after = this.#lastGrant();

    const hasNewFence = after.fence > before.fence;
    const hasNewHolder = !!after.holder && after.holder !== before.holder;
    if (hasNewFence || hasNewHolder) {
      this.#kind = "grant";
      this.#fence = hasNewFence ? after.fence : 0;
    }
    return { reply };
  }

  /** Runs a script that reads `overrides` instead of the stored entries, and undoes it if it grants the lock. */
  runUnlessItGrants(script: BoundScript, overrides: State = {}): { reply: unknown } | undefined {
    this.#storeSorted();
    const undo = this.#createUndo();

    this.#overrides = overrides;
    const result = this.run(script);
    this.#storeSorted();
    this.#overrides = {};
    if (this.#kind !== "grant") return result;

    undo();
    return undefined;
  }

  /** Returns a function that discards every change from now on. */
  #createUndo(): () => void {
    const entries = new Map(this.#entries);
    const messages = [...this.#messages];
    const kind = this.#kind;
    const fence = this.#fence;

    return () => {
      this.#entries = entries;
      this.#messages = messages;
      this.#kind = kind;
      this.#fence = fence;
    };
  }

  change(): Change {
    this.#storeSorted();
    const live = [...this.#entries].filter(([prefix]) => this.#liveEntry(prefix));
    const expiries = live.map(([_prefix, [_value, expires]]) => expires);

    return {
      from: this.#row,
      // A version must never repeat, even after the row was deleted or a crash lost a write that somebody has read.
      version: Math.max(this.#row.version + 1, this.#time),
      fence: this.#fence,
      expires: this.#liveEntry(LOCK_ENTRY_PREFIX)?.expires ?? 0,
      // Rounded up to the hour, because an update that changes no indexed column is much cheaper.
      lives: Math.ceil(Math.max(this.now, ...expiries) / HOUR) * HOUR,
      state: Object.fromEntries(live),
      kind: this.#kind ?? "lazy",
      messages: this.#messages,
    };
  }

  #lastGrant(): { holder: string; fence: number } {
    return {
      holder: holderOf(this.#liveEntry(LOCK_ENTRY_PREFIX)?.value),
      fence: Number(readRecord(this.#liveEntry(RECORD_PREFIX)?.value).lastFence),
    };
  }

  #liveEntry(prefix: string): LiveEntry | undefined {
    const entry = this.#overrides[prefix] ?? this.#entries.get(prefix);
    if (!entry) return undefined;

    const [value, expires] = entry;
    return this.now <= expires ? { value, expires } : undefined;
  }

  /** A receipt needs no durable write, because a crash that loses it also undoes its release. */
  #setReceipts(list: string): void {
    this.#entries.delete(RECEIPTS_PREFIX);
    // PostgreSQL's fast path expects this entry first. Every version keeps the order of the entries that it finds.
    this.#entries = new Map([[RECEIPTS_PREFIX, [list, this.#latestNow + RECEIPT_TTL]], ...this.#entries]);
    this.#kind ??= "lazy";
  }

  /** Every key of a lock ends with the lock's own key. A script may be called without a key that its port reads. */
  #prefixOf(key: string | undefined): string {
    return key?.slice(0, -this.#lock.length) ?? "none";
  }

  time(): number {
    return this.#time++;
  }

  get(key: string): string | undefined {
    return this.#liveEntry(this.#prefixOf(key))?.value;
  }

  set(key: string, value: string, px: number): void {
    if (this.get(key) === value && this.pttl(key) === px) return;
    const prefix = this.#prefixOf(key);
    this.#entries.set(prefix, [value, this.now + px]);
    if (prefix !== QUEUE_PREFIX) this.touch();
    this.#kind ??= "lazy";
  }

  getSorted(key: string): SortedSet {
    const sorted = this.#sortedSets.get(key) ?? { value: new SortedSet(this.get(key)) };
    this.#sortedSets.set(key, sorted);
    return sorted.value;
  }

  setSorted(key: string, value: SortedSet, px: number): void {
    this.#sortedSets.set(key, { value, px });
  }

  #storeSorted(): void {
    const sorted = [...this.#sortedSets];
    this.#sortedSets.clear();
    for (const [key, { value, px }] of sorted) if (px !== undefined) this.set(key, JSON.stringify(value), px);
  }

  delete(key: string): void {
    this.#sortedSets.delete(key);
    if (this.#entries.delete(this.#prefixOf(key))) this.#kind ??= "lazy";
  }

  pttl(key: string): number {
    const entry = this.#liveEntry(this.#prefixOf(key));
    return this.#sortedSets.get(key)?.px ?? (entry ? entry.expires - this.now : -2);
  }

  prolong(key: string, px: number): void {
    const value = this.get(key);
    if (value !== undefined && px > this.pttl(key)) this.set(key, value, px);
  }

  keys(): string[] {
    return [...this.#entries.keys()].filter((prefix) => this.#liveEntry(prefix)).map((prefix) => prefix + this.#lock);
  }

  publish(channel: string, message: string): void {
    this.#messages.push([channel, message]);
    this.#kind ??= "lazy";
  }
}
