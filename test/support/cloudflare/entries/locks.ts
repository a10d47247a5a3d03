import { NamedObject } from "../../../../adapters/durable-object/object.ts";
import type { ObjectState } from "../../../../adapters/durable-object/platform.ts";
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { type AcquireOptions, createLocks, isLockError, type SerializedLease } from "../../../../src/index.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { virtualClock } from "../../../../src/testing/virtual-clock.ts";
import { lockManager } from "../../../../src/web-locks.ts";

/** An operation that a test asks the Worker to perform. */
export interface Order {
  do:
    | "acquire"
    | "request"
    | "endless"
    | "crowd"
    | "try"
    | "extend"
    | "release"
    | "verify"
    | "query"
    | "force"
    | "list"
    | "fly"
    | "fail"
    | "platform"
    | "subscriptions"
    | "stored"
    | "age"
    | "clock";
  name: string;
  options?: AcquireOptions;
  lease?: SerializedLease;
  /** For "fly": the length of the result, and the number of concurrent callers. */
  length?: number;
  callers?: number;
  keep?: string;
  /** For "clock": the offset in milliseconds. */
  ahead?: number;
  /** Whether the call gets a clock that never advances. It then sends the same requests however slow the machine is. */
  paused?: boolean;
}

export interface Answer {
  /** The operations sent to the object, in order. */
  asked: string[];
  /** The number of storage rows that all objects have written since the order arrived. */
  written: number;
  // biome-ignore lint/suspicious/noExplicitAny: each order has its own.
  value?: any;
  error?: { code?: string; message: string };
}

const now = Date.now.bind(Date);

/** Shifts the clock of this isolate, including its objects. */
function setClock(ahead = 0): void {
  Date.now = () => now() + ahead;
}

let written = 0;

/** Wraps the state to count billed writes. */
function counted(state: ObjectState): ObjectState {
  const { storage } = state;
  function counts<Args extends unknown[], Result>(write: (...args: Args) => Result) {
    return (...args: Args): Result => {
      written++;
      return write(...args);
    };
  }
  return {
    storage: {
      kv: {
        get: (key) => storage.kv.get(key),
        put: counts((key, value) => storage.kv.put(key, value)),
        delete: counts((key) => storage.kv.delete(key)),
        list: () => storage.kv.list(),
      },
      transactionSync: (run) => storage.transactionSync(run),
      getAlarm: () => storage.getAlarm(),
      setAlarm: counts((at) => storage.setAlarm(at)),
      deleteAlarm: () => storage.deleteAlarm(),
      deleteAll() {
        written += [...storage.kv.list()].length;
        return storage.deleteAll();
      },
    },
    blockConcurrencyWhile: (run) => state.blockConcurrencyWhile(run),
    acceptWebSocket: (socket, tags) => state.acceptWebSocket(socket, tags),
    getWebSockets: (tag) => state.getWebSockets(tag),
  };
}

/** The Durable Object, with extra routes that let tests inspect it. */
export class LocksObject extends NamedObject {
  readonly #state: ObjectState;

  constructor(state: unknown) {
    super(counted(state as ObjectState));
    this.#state = state as ObjectState;
  }

  /** Moves the clock from alarm to alarm until the object is empty. */
  async #age(): Promise<{ bytes: number; alarms: number; minutes: number }> {
    const storage = this.#state.storage as ObjectState["storage"] & { sql: { databaseSize: number } };
    const life = { bytes: storage.sql.databaseSize, alarms: 0, minutes: 0 };
    for (let at = await storage.getAlarm(); at; at = await storage.getAlarm()) {
      life.alarms++;
      life.minutes = (at - now()) / 60_000;
      setClock(at - now() + 1);
      await this.alarm();
    }
    setClock();
    return life;
  }

  override async fetch(request: Request): Promise<unknown> {
    if (request.url.endsWith("/age")) return Response.json(await this.#age());
    if (!request.url.endsWith("/stored")) return super.fetch(request);
    const { storage } = this.#state;
    return Response.json({ entries: [...storage.kv.list()], alarm: await storage.getAlarm() });
  }
}

/** For each lock, how often a waiter has subscribed and then got a response to the request that checks what it missed. */
const subscriptions = new Map<string, number>();

/** Wraps a binding to record the operations sent through it, and the subscriptions of the lock `name`. */
function noting(binding: LocksNamespace, name: string, asked: string[]): LocksNamespace {
  let hasJustSubscribed = false;
  return {
    idFromName: (key) => binding.idFromName(key),
    get(id, options) {
      const stub = binding.get(id, options);
      return {
        async fetch(url, init) {
          asked.push(new URL(url).pathname.slice(1));
          const catchesUp = hasJustSubscribed;
          hasJustSubscribed = false;
          const response = await stub.fetch(url, init);
          if (response.webSocket) hasJustSubscribed = true;
          if (catchesUp) subscriptions.set(name, (subscriptions.get(name) ?? 0) + 1);
          return response;
        },
      };
    },
  };
}

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace }): Promise<Response> {
    const order = (await request.json()) as Order;
    const { name, options, lease } = order;
    const asked: string[] = [];
    const before = written;
    const clock = order.paused ? virtualClock() : undefined;
    const locks = createLocks(durableObject(noting(env.LOCKS, name, asked)), { clock });
    const inspect = async () =>
      (await env.LOCKS.get(env.LOCKS.idFromName(`lock:${name}`)).fetch(`http://object/${order.do}`)).json();

    const does: Record<Order["do"], () => unknown> = {
      acquire: async () => (await locks.acquire(name, options)).handOver(),
      /** Each caller takes ten turns. Returns the fencing tokens in order, and the most concurrent holders seen. */
      async crowd() {
        const fences: number[] = [];
        let [inside, most] = [0, 0];
        const turn = () =>
          locks.request(name, options ?? {}, async ({ fence }) => {
            fences.push(fence);
            most = Math.max(most, ++inside);
            await new Promise((resolve) => setTimeout(resolve, 5));
            inside--;
          });
        await Promise.all(
          Array.from({ length: order.callers ?? 1 }, async () => {
            for (let at = 0; at < 10; at++) await turn();
          }),
        );
        return { fences, most };
      },
      request: () => locks.request(name, options ?? {}, () => "done"),
      // JSON cannot represent Infinity.
      endless: () => locks.request(name, { maxHold: Infinity }, () => "done"),
      try: async () => !!(await locks.tryAcquire(name, options)),
      extend: () => locks.restore(lease as SerializedLease).extend(),
      release: () => locks.restore(lease as SerializedLease).release(),
      verify: () => locks.restore(lease as SerializedLease).verify(),
      query: () => locks.query(name),
      force: () => locks.forceRelease(name),
      list: async () => {
        for await (const _ of locks.list()) return "something";
      },
      async fly() {
        let computed = 0;
        const { length = 10, callers = 1, keep = "50m" } = order;
        const fly = () => singleFlight(locks, name, { keep }, () => `${++computed}`.padEnd(length, "☃"));
        const results = await Promise.all(Array.from({ length: callers }, fly));
        return { computed, lengths: results.map((result) => result.length) };
      },
      fail: () =>
        singleFlight(locks, name, { keep: "1m", ...order.options }, async () => {
          await new Promise((resolve) => setTimeout(resolve, 10));
          throw new Error("the origin is down");
        }),
      platform: () => lockManager(locks).request(name, (lock) => lock?.name),
      subscriptions: () => subscriptions.get(name) ?? 0,
      stored: inspect,
      age: inspect,
      clock: () => setClock(order.ahead),
    };
    try {
      const value = await does[order.do]();
      return Response.json({ asked, written: written - before, value });
    } catch (error) {
      const { message } = error as Error;
      return Response.json({
        asked,
        written: written - before,
        error: { message, code: isLockError(error) ? error.code : undefined },
      });
    }
  },
};
