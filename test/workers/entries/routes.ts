/** The code of one isolate: module-level `locks`, and the routes that use them. */
import { type AcquireOptions, createLocks, type Lease, type Locks, type SerializedLease } from "holdfast";
import { memory } from "holdfast/memory";
import { singleFlight } from "holdfast/single-flight";
import { upstash } from "holdfast/upstash";
import { subscribe } from "holdfast/upstash-subscribe";

declare const REST: { url: string; token: string; prefix: string };

interface Context {
  waitUntil(promise: Promise<unknown>): void;
}

/** The parameters of a request. */
export interface Order {
  name?: string;
  options?: AcquireOptions;
  /** Milliseconds to hold the lock. */
  hold?: number;
  /** Aborts the wait after this many milliseconds, with a signal that belongs to this request. */
  abortAfter?: number;
  /** Passes calls and cleanups to this request's context. */
  waitUntil?: boolean;
  over?: "rest" | "memory";
  lease?: SerializedLease;
}

const log: string[] = [];
const onEvent = ({ type, name }: { type: string; name: string }) => void log.push(`${type} ${name}`);
const all: Record<string, Locks> = {
  rest: createLocks(upstash({ url: REST.url, token: REST.token }), { prefix: REST.prefix, onEvent }),
  memory: createLocks(memory(), { onEvent }),
};
const { wakeups } = upstash({ url: REST.url, token: REST.token, subscribe });
/** Leases that outlive their request, so that tests can misuse them from another request. */
const left = new Map<string, Lease>();
let mayEnd = false;

addEventListener("unhandledrejection", (event) => {
  log.push(`unhandled ${(event as PromiseRejectionEvent).reason}`);
});

const pause = (ms: number) => new Promise<void>((resolve) => void setTimeout(resolve, ms));

function locksFor({ over = "rest", waitUntil, options, abortAfter }: Order, context: Context): Locks {
  const mine: AcquireOptions = { ...options };
  if (waitUntil) mine.waitUntil = context;
  if (abortAfter !== undefined) {
    const controller = new AbortController();
    mine.signal = controller.signal;
    setTimeout(() => controller.abort(new Error("this request gave up")), abortAfter);
  }
  return (all[over] as Locks).withOptions(mine);
}

const leaseLeft = ({ name = "" }: Order) => left.get(name) as Lease;

const ROUTES: Record<string, (order: Order, locks: Locks) => unknown> = {
  /** Holds the lock for a while, using the callback API. */
  hold: ({ name = "", hold = 0 }, locks) =>
    locks.request(name, async (lease) => {
      const began = Date.now();
      log.push(`holding ${name}`);
      await pause(hold);
      lease.signal.throwIfAborted();
      return { fence: lease.fence, began, ended: Date.now() };
    }),

  /** Runs one computation for all concurrent requests. */
  flight: ({ name = "", hold = 0 }, locks) =>
    singleFlight(locks, name, { keep: "1m" }, async () => {
      log.push(`computing ${name}`);
      const nth = log.filter((line) => line === `computing ${name}`).length;
      await pause(hold);
      return { made: name, nth };
    }),

  /** Acquires the lock and ends without releasing it. */
  take: async ({ name = "" }, locks) => {
    const lease = await locks.acquire(name);
    left.set(name, lease);
    return { token: lease.token, signal: lease.signal.aborted };
  },

  /** Acquires the lock and hands it over to another request. */
  pass: async ({ name = "" }, locks) => (await locks.acquire(name)).handOver(),

  /** Restores and uses a lease that another request handed over. */
  receive: async ({ lease }, locks) => {
    const mine = locks.restore(lease as SerializedLease);
    const before = mine.held;
    const verified = await mine.verify();
    const extended = (await mine.extend()) > Date.now();
    return { before, verified, held: mine.held, extended, fence: mine.fence, released: await mine.release() };
  },

  /** Subscribes to a channel and receives its own message. With `hold`, the request ends while still subscribed. */
  listen: async ({ name = "", hold }) => {
    let hear = (_: string) => {};
    const message = new Promise<string>((resolve) => {
      hear = resolve;
    });
    const end = await wakeups?.listen(name, hear);
    if (hold) return "left";
    const headers = { authorization: `Bearer ${REST.token}` };
    const published = await fetch(REST.url, {
      method: "POST",
      headers,
      body: JSON.stringify(["PUBLISH", name, `for ${name}`]),
    });
    await published.text();
    const received = await message;
    end?.();
    return received;
  },

  /** Operations on a lease object that belongs to an earlier request. */
  verifyLeft: (order) => leaseLeft(order).verify(),
  releaseLeft: (order) => leaseLeft(order).release(),
  heldLeft: (order) => leaseLeft(order).held,
  /** Starts a verify() without awaiting it, and ends once `allowEnd` is called. Ending sooner could cancel the fetch. */
  verifyLeftAndEnd: async (order) => {
    leaseLeft(order)
      .verify()
      .catch(() => {});
    while (!mayEnd) await pause(5);
    return true;
  },
  allowEnd: () => {
    mayEnd = true;
  },

  close: (_, locks) => locks.close().then(() => "closed"),
  log: () => log,
};

/** Handles a request. Errors are returned as JSON too. */
export async function handle(request: Request, context: Context): Promise<Response> {
  const order = (await request.json()) as Order;
  const route = ROUTES[new URL(request.url).pathname.slice(1)] as (typeof ROUTES)[string];
  try {
    return Response.json({ value: await route(order, locksFor(order, context)) });
  } catch (error) {
    const { code, reason, message, attempts } = error as Error & Record<string, unknown>;
    return Response.json({ error: { code, reason, message, attempts } });
  }
}
