/** Runs the manual's leader while the backend or the leader's service fails, or its process is deployed. */
import { once } from "node:events";
import { expect, test, vi } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { HANGS, MINUTE, type Reply, service } from "../../support/docs/service.ts";
import { type Instance, SimulatedApp } from "../../support/docs/simulated-app.ts";

const PAGE = "docs/tasks/leader.md";
const RELAY = sampleBody("outbox.ts") + sampleBody("relay.ts");

/** A server's shutdown that only closes the locks. */
const CLOSE_ON_SIGTERM = 'process.on("SIGTERM", closeLocks);';
const programOf = (part: string, page = PAGE) => CLOSE_ON_SIGTERM + sampleBody(page, part);

type Send = (options: { signal: AbortSignal; fence: number }, instance: Instance) => unknown;

/** Like `setTimeout` of node:timers/promises, in virtual time. */
function sleepIn({ clock }: SimulatedApp) {
  return (ms: number, _: unknown, { signal }: { signal: AbortSignal }) =>
    new Promise<void>((resolve, reject) => {
      const abort = () => reject(Object.assign(new Error("aborted", { cause: signal.reason }), { name: "AbortError" }));
      if (signal.aborted) return abort();

      signal.addEventListener("abort", abort);
      clock.timer(ms, () => {
        signal.removeEventListener("abort", abort);
        resolve();
      });
    });
}

function startRelays(app: SimulatedApp, count: number, send: Send, log: (error: unknown) => void = () => {}): void {
  app.start(count, RELAY, (instance) => ({
    console: { error: log },
    sleep: sleepIn(app),
    sendPending: (options: Parameters<Send>[0]) => send(options, instance),
  }));
}

function setUp(...replies: Reply[]) {
  const app = new SimulatedApp();
  const sender = service(app, ...replies);
  const start = (ms?: number, code = RELAY) => app.run(code, { sleep: sleepIn(app), sendPending: sender.call }, ms);
  return { app, sender, start };
}

/** Work that runs until its signal aborts, and then throws `error`, or else the signal's reason. */
function leadersOf(app: SimulatedApp, count: number, error?: Error, log?: (error: unknown) => void): Set<Instance> {
  const leaders = new Set<Instance>();
  const send: Send = async ({ signal }, instance) => {
    leaders.add(instance);
    await once(signal, "abort");
    leaders.delete(instance);
    throw error ?? signal.reason;
  };

  startRelays(app, count, send, log);
  return leaders;
}

test("the first leader keeps working, and no other process repeats its work", async () => {
  const app = new SimulatedApp();
  const senders: Instance[] = [];
  startRelays(app, 3, (_, instance) => senders.push(instance));
  await app.clock.advance(MINUTE);
  expect(new Set(senders).size).toBe(1);
  expect(senders.length).toBeGreaterThanOrEqual(60);

  for (const instance of app.instances) instance.terminate();
  await app.clock.advance(1000);
  expect(app.states).toEqual(Array(3).fill("ended"));
});

test("there is one leader at a time, replaced within the TTL after a crash and promptly after a stop", async () => {
  const app = new SimulatedApp();
  const leaders = leadersOf(app, 3);
  await app.clock.advance(1000);
  const [first] = leaders;
  await app.clock.advance(60 * MINUTE);
  expect([leaders.size, leaders.has(first!)]).toEqual([1, true]);

  first?.kill();
  await app.clock.advance(31_000);
  const [second] = leaders;
  expect([leaders.size, leaders.has(first!)]).toEqual([1, false]);

  second?.terminate();
  await app.clock.advance(1100);
  expect([second?.state, leaders.size, leaders.has(second!)]).toEqual(["ended", 1, false]);
});

test("a save that fails on SIGTERM is logged, and another process takes over", async () => {
  const app = new SimulatedApp();
  const failure = new Error("Could not save the progress");
  const log = vi.fn();
  const leaders = leadersOf(app, 2, failure, log);
  await app.clock.advance(1000);
  const [first] = leaders;

  first?.terminate();
  await app.clock.advance(1100);
  expect(log.mock.calls).toEqual([[failure]]);
  expect([leaders.size, leaders.has(first!)]).toEqual([1, false]);
});

test("survives an outage in which its work throws its own error", async () => {
  const app = new SimulatedApp();
  const leaders = leadersOf(app, 3, new Error("Reached the max retries per request limit"));
  await app.clock.advance(1000);
  app.outage(100_000);
  await app.clock.advance(99_000);
  expect(leaders.size).toBe(0);
  await app.clock.advance(20_000);
  expect(leaders.size).toBe(1);
  expect(app.states).toEqual(Array(3).fill("running"));
});

// Of the TTLs under 30 seconds, 18.8 leaves the least time, because its third attempt to renew comes just too late.
test.each([
  { ttl: 10_000, part: 1 / 4 },
  { ttl: 18_800, part: 1 / 4 },
  { ttl: 28_000, part: 1 / 4 },
  { ttl: 30_000, part: 0.49 },
])("with a TTL of $ttl ms, a leader survives a silent outage of $part of it", async ({ ttl, part }) => {
  const app = new SimulatedApp();
  const onElected = vi.fn();
  const justBeforeRenewal = ttl / 3 - 10;
  await app.run(`await lead(locks, "x", { ttl: ${ttl} }, onElected);`, { onElected }, justBeforeRenewal);

  app.outage(ttl * part, "hang");
  await app.clock.advance(MINUTE);

  expect(onElected.mock.calls.map(([lease]) => lease.signal.aborted)).toEqual([false]);
});

test("after SIGTERM, the next leader starts only when the previous one has finished its batch", async () => {
  const app = new SimulatedApp();
  const steps: string[] = [];
  startRelays(app, 2, async (_, instance) => {
    steps.push("start");
    instance.terminate();
    await app.sleep(9000);
    steps.push("end");
  });
  await app.clock.advance(130_000);
  expect(steps).toEqual(["start", "end", "start", "end"]);
  expect(app.states).toEqual(["ended", "ended"]);
});

test("does not continue with its old lease after a suspend that outlasted it", async () => {
  const app = new SimulatedApp();
  const fences: number[] = [];
  startRelays(app, 1, ({ fence }) => {
    if (fences.push(fence) === 1) app.clock.jumpWall(MINUTE);
  });
  await app.clock.advance(35_000);
  expect(fences[1]).toBeGreaterThan(fences[0]!);
});

test.each([new TypeError("a bug"), new DOMException("Aborted by the SDK", "AbortError")])(
  "does not swallow the $name that the work throws while it is the leader",
  async (error) => {
    const app = new SimulatedApp();
    const log = vi.fn();
    startRelays(app, 1, vi.fn().mockRejectedValueOnce(error), log);
    await app.clock.advance(1000);
    expect(log.mock.calls).toEqual([[error]]);
  },
);

test("a leader that hangs is not replaced", async () => {
  const { sender, start } = setUp(HANGS, {});
  await start();
  await start(30 * MINUTE);
  expect(sender.calls).toHaveLength(1);
});

test("SIGTERM replaces even a leader that hangs", async () => {
  const { app, sender, start } = setUp(HANGS);
  (await start()).terminate();
  await start(5000);
  expect(app.states).toEqual(["ended", "running"]);
  expect([sender.calls.length, sender.mostAtOnce]).toEqual([2, 1]);
});

test("a leader that takes minutes to stop keeps its lock until then", async () => {
  const { sender, start } = setUp({ ms: 2 * MINUTE, ignoresSignal: true });
  const first = await start();
  first.terminate();
  await start(3 * MINUTE);

  expect([first.state, sender.calls.length, sender.mostAtOnce]).toEqual(["ended", 2, 1]);
});

test("if only the locks are closed, that leader's lock expires after the grace period", async () => {
  const { app, sender, start } = setUp({ ms: 2 * MINUTE, ignoresSignal: true });
  (await start(1000, `${CLOSE_ON_SIGTERM}${sampleBody("outbox.ts")} await relayOutbox();`)).terminate();
  await start(15_000);
  expect(sender.mostAtOnce).toBe(1);

  await app.clock.advance(30_000);
  expect(sender.mostAtOnce).toBe(2);
});

test("five seconds of failing work end no process", async () => {
  const app = new SimulatedApp();
  const sendPending = vi.fn().mockRejectedValue(new Error("HTTP 503"));
  startRelays(app, 5, sendPending);
  await app.clock.advance(5000);

  sendPending.mockReset();
  await app.clock.advance(6000);

  expect(app.states).toEqual(Array(5).fill("running"));
  expect(sendPending).toHaveBeenCalled();
});

test("the consumer never runs on two processes in a deploy", async () => {
  const app = new SimulatedApp();
  const steps: string[] = [];
  const consumer = { start: () => steps.push("start"), stop: () => app.sleep(8000).then(() => steps.push("stop")) };
  const first = await app.run(programOf("consumer.start"), { consumer });
  await app.run(programOf("consumer.start"), { consumer });

  first.terminate();
  await app.clock.advance(8000 + MINUTE);

  expect(steps).toEqual(["start", "stop", "start"]);
});

test("a bot that ends by itself is started again", async () => {
  const app = new SimulatedApp();
  const bot = { start: vi.fn(() => app.sleep(1000)), stop() {} };

  await app.run(programOf("bot.start", "docs/reference/versions.md"), { bot }, 7000);

  expect(bot.start).toHaveBeenCalledTimes(2);
});
