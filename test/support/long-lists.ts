// Locks on long lists of names. It also runs in workerd, so it cannot import Vitest.
import { atLeast, equal, ok } from "../../src/conformance/assert.ts";
import { createLocks, type Lease, type LockEvent, type Locks, type Transport } from "../../src/index.ts";

const NAMES = Array.from({ length: 28 }, (_, index) => `id:${100 + index}`);

const BUSY_NAME = "id:110";
const COMMON_NAME = "id:114";
const LATER_NAMES = NAMES.filter((name) => name > BUSY_NAME);

/** Long enough for a busy machine. */
const LIMITS = { ttl: "10m", wait: "10m", commandTimeout: "2m" } as const;

/** Keeps other callers from acquiring the lease's lock until `work` has ended. */
export type Block = (lease: Lease, work: () => Promise<void>) => Promise<unknown>;

interface Options {
  prefix?: string;
  /** By default, the lease simply stays held. */
  block?: Block;
}

interface Caller extends AsyncDisposable {
  locks: Locks;
  events: LockEvent[];
  /** Resolves once a call has begun to wait. */
  waiting: Promise<void>;
}

function createCaller(transport: Transport, prefix: string): Caller {
  const events: LockEvent[] = [];
  const { promise: waiting, resolve: onWaiting } = Promise.withResolvers<void>();
  const onEvent = (event: LockEvent): void => {
    events.push(event);
    if (event.type === "waiting") onWaiting();
  };

  const locks = createLocks(transport, { ...LIMITS, prefix, onEvent });
  return { locks, events, waiting, [Symbol.asyncDispose]: () => locks.close({ grace: 0 }) };
}

function namesOf({ events }: Caller, type: LockEvent["type"]): string {
  // A call that falls back to taking its names one by one can acquire a name twice.
  const names = new Set(events.flatMap((event) => (event.type === type ? [event.name] : [])));
  return [...names].sort().join();
}

/** While a call waits for a name in the middle of its list, another call can use the later names. */
async function checkBusyName(transport: Transport, prefix: string, block: Block): Promise<void> {
  await using rival = createCaller(transport, prefix);
  await using caller = createCaller(transport, prefix);
  const blocker = await rival.locks.acquire(BUSY_NAME);
  const fences: number[] = [];
  const recordFence = ({ fence }: Lease): void => void fences.push(fence);

  let call: Promise<void> | undefined;
  await block(blocker, async () => {
    call = caller.locks.request(NAMES, recordFence);
    await Promise.race([call, caller.waiting]);

    await rival.locks.request(LATER_NAMES, { wait: "30s" }, recordFence);
    equal(fences.length, 1, "the calls that have run while the name was busy");
  });
  await blocker.release();
  await call;

  const [rivalFence = Infinity, callerFence = 0] = fences;
  atLeast(callerFence, Math.max(rivalFence, blocker.fence) + 1, "the fencing token");
  equal(namesOf(caller, "waiting"), BUSY_NAME, "the waiting events");
  equal(namesOf(caller, "acquired"), NAMES.join(), "the acquired events");
  equal(caller.events.find(({ error }) => error)?.error, undefined, "the error of an event");
}

/** Calls that start with different names meet within their lists, and then take turns. */
async function checkOverlappingCalls(transport: Transport, prefix: string): Promise<void> {
  await using caller = createCaller(transport, prefix);
  let isInUse = false;
  let lastFence = 0;

  async function useNames(lease: Lease): Promise<void> {
    ok(!isInUse, "two calls held the same names");
    atLeast(lease.fence, lastFence + 1, "the fencing token");

    isInUse = true;
    lastFence = lease.fence;
    await caller.locks.query(COMMON_NAME);
    isInUse = false;
  }

  await Promise.all([
    caller.locks.request([...NAMES.slice(0, 4), ...LATER_NAMES], useNames),
    caller.locks.request([...NAMES.slice(4, 8), ...LATER_NAMES], useNames),
    caller.locks.request(NAMES.slice(8), useNames),
  ]);
}

async function checkNamesAreFree(transport: Transport, prefix: string): Promise<void> {
  await using caller = createCaller(transport, prefix);

  for (const { name, held } of await caller.locks.query(NAMES)) {
    ok(!held, `${name} is still held`);
  }
}

/** Rejects unless overlapping lists exclude each other, all get their turn in fencing order, and leave no lock held. */
export async function checkLongLists(
  transport: Transport,
  { prefix = "lock:", block = (_, work) => work() }: Options = {},
): Promise<void> {
  await checkBusyName(transport, prefix, block);
  await checkOverlappingCalls(transport, prefix);
  await checkNamesAreFree(transport, prefix);
}
