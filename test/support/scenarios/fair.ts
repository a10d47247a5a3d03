import { equal, ok, rejects, rejectsWithCode } from "../../../src/conformance/assert.ts";
import { sleep, startStopwatch, until } from "../../../src/conformance/time.ts";
import type { Lease, Transport } from "../../../src/index.ts";
import type { Fixture, Scenario, TimedScenario } from "./fixture.ts";
import { unlessSlowerThan } from "./pace.ts";
import { createTap, executeTwice, loseReply } from "./tap.ts";

const FAIR = { fair: true } as const;

/** How long a queue entry lasts without a request, in milliseconds. A waiter that stalls for longer is overtaken. */
const ENTRY_TTL = 3000;
/** The TTL that a waiter asks for before its longest pause. */
const MAX_ENTRY_TTL = 11_000;

/** Makes a new waiter ask for the longest TTL, so that its entry outlasts a few round trips on a slow machine. */
function withLongestEntry(transport: Transport): Transport {
  const lengthen = (arg: string) => (arg === `${ENTRY_TTL}` ? `${MAX_ENTRY_TTL}` : arg);
  return {
    set: (key, value, options) => transport.set(key, value, options),
    eval: (script, keys, args) => transport.eval(script, keys, args.map(lengthen)),
  };
}

/** A tap that responds only to the first request, and a promise that resolves when it has. */
function tapRespondingOnce(transport: Transport) {
  let tell = () => {};
  const answered = new Promise<void>((resolve) => {
    tell = resolve;
  });
  const tapped = createTap(transport, (request, number) =>
    number === 1 ? request().finally(tell) : new Promise(() => {}),
  );
  return { tapped, answered };
}

/** Acquires a lock and queues `length` waiters behind it one at a time, alternating between the two clients. */
async function queueWaiters({ transport, otherTransport, open, locks }: Fixture, length: number) {
  const holder = await locks.acquire("a", { ...FAIR, ttl: "60s" });
  const served: number[] = [];
  const waits: Promise<void>[] = [];
  for (let index = 0; index < length; index++) {
    const tapped = createTap(index % 2 ? otherTransport : transport);
    let answered = false;
    tapped.intercept = async (request) => {
      const reply = await request();
      answered = true;
      return reply;
    };

    const wait = open(tapped.transport, FAIR).request("a", () => void served.push(index));
    wait.catch(() => {});
    waits.push(wait);
    await until(() => answered, "a waiter got no response");
  }
  return { holder, served, waits };
}

/** With `fair: true`, waiters join a wait queue in the backend. A quorum has no queue, so it rejects the option. */
export function testFairness(add: Scenario, addTimed: TimedScenario): void {
  const expectRefusal = async ({ locks }: Fixture) => {
    await rejectsWithCode(locks.acquire("a", FAIR), "OPTIONS", "acquire() with fair: true on a quorum");
    await rejectsWithCode(locks.tryAcquire("a", FAIR), "OPTIONS", "tryAcquire() with fair: true on a quorum");
  };
  const scenario: Scenario = (name, run) =>
    add(name, (fixture) => (fixture.isQuorum ? expectRefusal(fixture) : run(fixture)));
  const timed: TimedScenario = (name, run) =>
    addTimed(name, (fixture, ms) => (fixture.isQuorum ? expectRefusal(fixture) : run(fixture, ms)));

  timed("waiters on two clients acquire the lock in FIFO order", async (fixture) => {
    const elapsed = startStopwatch();
    const { holder, served, waits } = await queueWaiters(fixture, 6);
    await holder.release();
    await Promise.all(waits);
    await unlessSlowerThan(ENTRY_TTL - elapsed(), () => equal(served.join(), "0,1,2,3,4,5", "the acquisition order"));
  });

  scenario("an uncontended lock takes one request to acquire and one to release", async ({ transport, open }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport, FAIR).acquire("a");
    equal(await lease.release(), true, "release()");
    equal(tapped.requests.length, 2, "requests sent");
  });

  timed("tryAcquire neither joins the queue nor overtakes a waiter", async (fixture) => {
    const { otherLocks, open, transport } = fixture;
    const elapsed = startStopwatch();
    const { holder, served, waits } = await queueWaiters(fixture, 1);

    const tapped = createTap(transport);
    equal(await open(tapped.transport, FAIR).tryAcquire("a"), null, "tryAcquire() of a held lock");
    equal(tapped.requests.length, 1, "requests sent");

    await holder.release();
    const lease = await otherLocks.tryAcquire("a", FAIR);
    if (lease) {
      await unlessSlowerThan(ENTRY_TTL - elapsed(), () =>
        equal(served.length, 1, "waiters served before tryAcquire() succeeded"),
      );
      await lease.release();
    }
    await Promise.all(waits);
  });

  scenario("a waiter that aborts or times out leaves the queue", async (fixture) => {
    const { holder, served, waits } = await queueWaiters(fixture, 1);

    const controller = new AbortController();
    const reason = new Error("not wanted");
    const left = fixture.locks.acquire("a", { ...FAIR, signal: controller.signal, waitUntil: fixture.waitUntil });
    left.catch(() => {});
    await sleep(100);
    const short = { fair: true, wait: "300ms", waitUntil: fixture.waitUntil } as const;
    const late = rejects(fixture.otherLocks.acquire("a", short), "a short wait");

    controller.abort(reason);
    equal(await rejects(left, "acquire()"), reason, "what acquire() rejects with");
    await late;
    await fixture.cleanedUp();

    await holder.release();
    await Promise.all(waits);
    equal(served.length, 1, "waiters served");
    const lease = await fixture.otherLocks.tryAcquire("a", FAIR);
    ok(lease, "tryAcquire() failed although the queue should be empty");
    await lease.release();
  });

  timed(
    "a lock handed to a waiter shows up in query and can be force-released",
    async ({ transport, locks, otherLocks, open }) => {
      const holder = await locks.acquire("a", FAIR);
      const elapsed = startStopwatch();

      // This waiter receives nothing after its first reply, so it never learns that the lock was handed to it.
      const { tapped, answered } = tapRespondingOnce(withLongestEntry(transport));
      const deaf = open(tapped.transport, { ...FAIR, owner: "deaf", commandTimeout: "1s" }).acquire("a", {
        wait: "2s",
      });
      const ended = rejects(deaf, "acquire() of a waiter that gets no responses");
      ended.catch(() => {});
      await answered;

      await holder.release();
      const [{ held, holders }, rival] = await Promise.all([
        otherLocks.query("a"),
        otherLocks.tryAcquire("a", { fair: false }),
      ]);
      await unlessSlowerThan(MAX_ENTRY_TTL - elapsed(), async () => {
        equal(held, true, "held");
        equal(holders[0]?.owner, "deaf", "the owner from query()");
        ok(holders[0]?.fence && holders[0].fence > holder.fence, "query() did not report a larger fencing token");
        equal(rival, null, "tryAcquire() of a lock that was handed over");
        equal(await otherLocks.forceRelease("a"), true, "forceRelease()");
      });

      const lease = await otherLocks.acquire("a", FAIR);
      equal(await lease.release(), true, "release()");
      await ended;
    },
  );

  scenario("a dead waiter delays the next one by only a few seconds", async (fixture) => {
    const { transport, locks, otherLocks, open } = fixture;
    const holder = await locks.acquire("a", { ...FAIR, ttl: "60s" });

    const { tapped, answered } = tapRespondingOnce(transport);
    const dead = open(tapped.transport, { ...FAIR, commandTimeout: "1s" }).acquire("a");
    dead.catch(() => {});
    await answered;

    const wait = otherLocks.acquire("a", FAIR);
    await sleep(100);
    await holder.release();
    // The dead waiter's queue entry expires three seconds after its last heartbeat.
    const lease = await wait;
    equal(await lease.release(), true, "release()");
  });

  for (const [what, intercept] of [
    ["every request is executed twice", executeTwice],
    ["every third reply is lost", loseEveryThirdReply],
  ] as const) {
    timed(`the order is preserved when ${what}`, async ({ transport, otherTransport, open, locks }) => {
      const holder = await locks.acquire("a", { ...FAIR, ttl: "60s" });
      const elapsed = startStopwatch();

      const fences: number[] = [];
      const served: number[] = [];
      const inside = new Set<Lease>();
      const waits: Promise<void>[] = [];
      for (const index of [0, 1, 2, 3]) {
        const tapped = createTap(index % 2 ? otherTransport : transport, intercept);
        const wait = open(tapped.transport, { ...FAIR, commandTimeout: "5s" }).request("a", async (lease) => {
          inside.add(lease);
          equal([...inside].filter(({ held }) => held).length, 1, "concurrent holders");
          fences.push(lease.fence);
          served.push(index);
          await sleep(20);
        });
        wait.catch(() => {});
        waits.push(wait);
        await until(() => tapped.requests.length > 1, "nothing was sent");
        await sleep(50);
      }

      await holder.release();
      await Promise.all(waits);
      equal(fences.join(), fences.toSorted((a, b) => a - b).join(), "fencing tokens in acquisition order");
      await unlessSlowerThan(ENTRY_TTL - elapsed(), () => equal(served.join(), "0,1,2,3", "the acquisition order"));
    });
  }
}

function loseEveryThirdReply(request: () => Promise<unknown>, number: number): Promise<unknown> {
  return number % 3 === 1 ? loseReply(request, number) : request();
}
