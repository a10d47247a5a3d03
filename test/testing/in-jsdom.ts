// Uses each entry point that works with memory(). jsdom.unit.test.ts bundles this file and runs it in a vm context.
import { INVALID_SPAN_CONTEXT, trace } from "@opentelemetry/api";
import { memory } from "../../adapters/memory.ts";
import { locked } from "../../src/decorators.ts";
import { diagnostics } from "../../src/diagnostics.ts";
import { createLocks, isLockError, type Lease, type Locks } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";
import { quorum } from "../../src/quorum.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import { dateClock, faulty, virtualClock } from "../../src/testing.ts";
import { lockManager } from "../../src/web-locks.ts";

const plain = () => createLocks(memory());
const traced = () => instrument().traced(plain());

/** Makes two calls at once, so that the second one has to wait. */
const twice = (call: (nth: number) => Promise<unknown>) => Promise.all([1, 2].map(call));
const takeTurns = (locks: Locks, name: string | string[] = "job") => twice((nth) => locks.request(name, () => nth));

/** Each of these resolves to `[1, 2]`. */
export const ENTRY_POINTS: Record<string, () => Promise<unknown[]>> = {
  request: () => takeTurns(plain()),
  "a long name": () => takeTurns(plain(), "é".repeat(512)),
  "a multi-key lock": () => takeTurns(plain(), ["a", "b"]),
  "a semaphore": () => {
    const locks = plain();
    return twice((nth) => locks.request("job", { limit: 2 }, () => nth));
  },
  wrap: () => twice(plain().wrap((nth: number) => nth, { name: "job" })),
  async "query, list and forceRelease"() {
    const locks = plain();
    await locks.acquire("job");
    await locks.acquire("other");
    const { held } = await locks.query("job");

    let freed = 0;
    for await (const { name } of locks.list()) freed += Number(await locks.forceRelease(name));
    return [Number(held), freed];
  },
  quorum: () => takeTurns(createLocks(quorum([memory(), memory(), memory()]))),
  async singleFlight() {
    const locks = plain();
    const call = (nth: number) => singleFlight(locks, "rates", { keep: "1m", wait: "2s" }, () => nth);
    const [, shared] = await twice(call);
    await deleteResult(locks, "rates");
    return [shared, await call(2)];
  },
  lockManager() {
    const manager = lockManager(plain());
    return twice((nth) => manager.request("job", () => nth));
  },
  locked() {
    const decorate = locked({ name: "job", locks: plain() });
    return twice(decorate(async (nth: number) => nth, { kind: "method" } as ClassMethodDecoratorContext));
  },
  instrument: () => takeTurns(traced()),
  diagnostics: () => takeTurns(createLocks(memory(), { onEvent: diagnostics() })),
  dateClock: () => takeTurns(createLocks(memory(), { clock: dateClock() })),
  "faulty and virtualClock"() {
    const clock = virtualClock();
    const network = faulty(memory({ clock }));
    network.next("fail");
    return clock.runUntilSettled(takeTurns(createLocks(network, { clock })).then((both) => both.sort()));
  },
};

async function isReleased(locks: Locks, open: (locks: Locks) => Promise<Lease>): Promise<boolean> {
  {
    await using _lease = await open(locks);
  }
  return !(await locks.query("job")).held;
}

async function isClosed(locks: Locks): Promise<boolean> {
  {
    await using _locks = locks;
  }
  return isLockError(await locks.query("job").catch((error) => error), "CLOSED");
}

const acquire = (locks: Locks) => locks.acquire("job");

async function restore(locks: Locks): Promise<Lease> {
  const restored = locks.restore((await acquire(locks)).handOver());
  await restored.verify();
  return restored;
}

/** Whether disposing of a traced lease ends every span that was started. */
async function endsSpans(open: (locks: Locks) => Promise<Lease>): Promise<boolean> {
  let openSpans = 0;
  const startSpan = () => {
    openSpans++;
    return Object.assign(trace.wrapSpanContext(INVALID_SPAN_CONTEXT), { end: () => openSpans-- });
  };
  const locks = instrument({ tracer: { startSpan } as never }).traced(plain());
  return (await isReleased(locks, open)) && openSpans === 0;
}

/** Each of these resolves to whether the disposal took effect. */
export const DISPOSALS: Record<string, () => Promise<boolean>> = {
  "a lease": () => isReleased(plain(), acquire),
  "a traced lease": () => endsSpans(acquire),
  "a traced, restored lease": () => endsSpans(restore),
  locks: () => isClosed(plain()),
  "traced locks": () => isClosed(traced()),
  async "a lease, by calling the method"() {
    const lease = await acquire(plain());
    await lease[Symbol.asyncDispose]();
    return !lease.held;
  },
};
