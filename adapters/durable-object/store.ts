import { RECEIPT_TTL } from "../../src/protocol/formats.ts";
import { type Keyspace, nextTime, type ReceiptLists } from "../js-scripts/keyspace.ts";
import type { ObjectState, Socket } from "./platform.ts";

/**
 * The stored format of a key. Later versions must be able to read it, so test/protocol/compat has an example of each
 * kind.
 */
type Entry = [value: string, expires: number, receipts?: Receipts];

/** A lock's receipts are part of its own entry, because another key would be another billed row. */
interface Receipts {
  list: string;
}

/** A wrapper of the class, such as Sentry's, can keep its own values in the same storage. */
function isEntry(stored: unknown): stored is Entry {
  return Array.isArray(stored) && typeof stored[0] === "string" && Number.isFinite(stored[1]);
}

/**
 * How long an object outlives its last key, in milliseconds. After that, fencing tokens depend only on the clock, which
 * may be that of another machine.
 */
const EMPTY_OBJECT_TTL = 300_000;

/**
 * A freed lock's entry stays for its receipts, as if it had expired this many milliseconds earlier. The lock is then
 * free even on a clock that is behind, and the object stays until the receipts are no longer needed.
 */
const FREED_ENTRY_AGE = EMPTY_OBJECT_TTL - RECEIPT_TTL;

const SOCKET_OPEN = 1;

/**
 * A store backed by a Durable Object. An expired key stays in storage until it is overwritten or the object is cleared.
 */
export class ObjectStore implements Keyspace {
  readonly receiptLists: ReceiptLists = {
    get: (lock) => this.#receiptsOf(lock)?.list ?? "",
    set: (lock, list) => void this.#unsavedReceipts.set(lock, { list }),
  };
  readonly #state: ObjectState;
  /**
   * The messages published in the current transaction. They are buffered because a failed transaction must send none.
   */
  #messages: [socket: Socket, message: string][] = [];
  /** The new receipts of the current transaction, which wait for its write to the lock so that it is billed once. */
  readonly #unsavedReceipts = new Map<string, Receipts>();
  #lastTime = 0;
  /** When the next alarm fires. */
  #alarm = 0;
  #transactionStartedAt: number | undefined;

  constructor(state: ObjectState) {
    this.#state = state;
    void state.blockConcurrencyWhile(async () => {
      this.#alarm = (await state.storage.getAlarm()) ?? 0;
    });
  }

  /** Runs a step atomically, and sends its messages after it has committed. */
  transaction<Result>(run: () => Result): Result {
    this.#messages = [];
    this.#transactionStartedAt = Date.now();
    const alarm = this.#alarm;

    try {
      const result = this.#state.storage.transactionSync(() => {
        const returned = run();
        this.#saveReceipts();
        return returned;
      });
      for (const [socket, message] of this.#messages) {
        try {
          socket.send(message);
        } catch {
          // The socket has just closed. Its waiter will resubscribe and send a request.
        }
      }
      return result;
    } catch (error) {
      this.#alarm = alarm;
      throw error;
    } finally {
      this.#transactionStartedAt = undefined;
      this.#unsavedReceipts.clear();
    }
  }

  /** No key may expire during a step, but only a deployed Worker's clock stops by itself. */
  #now(): number {
    return this.#transactionStartedAt ?? Date.now();
  }

  time(): number {
    this.#lastTime = nextTime(this.#now(), this.#lastTime);
    return this.#lastTime;
  }

  #storedEntry(key: string): Entry | undefined {
    const entry = this.#state.storage.kv.get(key);
    return isEntry(entry) ? entry : undefined;
  }

  #liveEntry(key: string): Entry | undefined {
    const entry = this.#storedEntry(key);
    return entry && this.#now() <= entry[1] ? entry : undefined;
  }

  #putEntry(key: string, value: string, expires: number): void {
    const receipts = this.#receiptsOf(key);
    this.#state.storage.kv.put(key, receipts ? [value, expires, receipts] : [value, expires]);
    this.#unsavedReceipts.delete(key);
  }

  #receiptsOf(key: string): Receipts | undefined {
    return this.#unsavedReceipts.get(key) ?? this.#storedEntry(key)?.[2];
  }

  /** Saves the receipts of a release that has not written its lock's entry. */
  #saveReceipts(): void {
    for (const lock of this.#unsavedReceipts.keys()) {
      const entry = this.#liveEntry(lock);
      if (entry) this.#putEntry(lock, entry[0], entry[1]);
      else this.delete(lock);
    }
  }

  get(key: string): string | undefined {
    return this.#liveEntry(key)?.[0];
  }

  set(key: string, value: string, px: number): void {
    const now = this.#now();
    this.#putEntry(key, value, now + px);
    this.setAlarmBy(now + px + EMPTY_OBJECT_TTL, Infinity);
  }

  delete(key: string): void {
    if (this.#receiptsOf(key)) this.#putEntry(key, "", this.#now() - FREED_ENTRY_AGE);
    else this.#state.storage.kv.delete(key);
  }

  pttl(key: string): number {
    const entry = this.#liveEntry(key);
    return entry ? entry[1] - this.#now() : -2;
  }

  prolong(key: string, px: number): void {
    const entry = this.#liveEntry(key);
    if (entry && this.#now() + px > entry[1]) this.set(key, entry[0], px);
  }

  keys(): string[] {
    return [...this.#state.storage.kv.list()].map(([key]) => key).filter((key) => this.#liveEntry(key));
  }

  #sockets(channel: string): Socket[] {
    return this.#state.getWebSockets(channel).filter(({ readyState }) => readyState === SOCKET_OPEN);
  }

  hasSubscriber(channel: string): boolean {
    return this.#sockets(channel).length > 0;
  }

  publish(channel: string, message: string): number {
    const sockets = this.#sockets(channel);
    for (const socket of sockets) this.#messages.push([socket, message]);
    return sockets.length;
  }

  /** Whether the notification with this token ID is about to be sent. */
  isNotified(id: string): boolean {
    return this.#messages.some(([, message]) => message === id);
  }

  /** Sets the alarm unless it already fires by `latest`, because every change is billed. */
  setAlarmBy(at: number, latest: number = at + 1000): void {
    if (this.#alarm > Date.now() && this.#alarm <= latest) return;
    this.#alarm = at;
    void this.#state.storage.setAlarm(at);
  }

  /**
   * Deletes everything, including other tools' keys, if our last entry expired at least `EMPTY_OBJECT_TTL` ago.
   * Otherwise sets the alarm for that time.
   */
  async empty(): Promise<void> {
    const values = [...this.#state.storage.kv.list()].map(([, value]) => value);
    const ends = values.filter(isEntry).map(([, expires]) => expires);
    const at = Math.max(0, ...ends) + EMPTY_OBJECT_TTL;
    if (at > Date.now()) return this.setAlarmBy(at);

    this.#alarm = 0;
    // With a compatibility date before 2026-02-24, `deleteAll` does not delete the alarm.
    await this.#state.storage.deleteAlarm();
    await this.#state.storage.deleteAll();
  }
}
