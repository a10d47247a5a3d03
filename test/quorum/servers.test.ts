import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { command } from "../../adapters/command.ts";
import { memory } from "../../adapters/memory.ts";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks, type LockEvent, type Locks, type LocksOptions, type Transport } from "../../src/index.ts";
import { type QuorumOptions, quorum } from "../../src/quorum.ts";
import { startTcpProxy, type TcpProxy } from "../support/network/tcp-proxy.ts";
import { failsWith, outcome } from "../support/outcome.ts";
import { decodeReply } from "../support/redis/resp.ts";
import type { TcpClient } from "../support/redis/tcp-clients.ts";
import { startRestServer } from "../support/upstash/server.ts";
import { type PacedClock, pacedClock } from "./paced-clock.ts";
import { type RealStores, realStores } from "./stores.ts";

const TTL = 60_000;

let real: RealStores;
let clients: TcpClient[];
const stopped = new Set<number>();
/** The servers that were just restarted. The others report an uptime of a day. */
const young = new Set<number>();

beforeAll(async () => {
  real = await realStores(5);
  clients = await real.clients();
  await Promise.all(clients.map(({ transport }) => transport.eval("return 'ready'", [], [])));
});
beforeEach(async () => {
  await signal("SIGCONT", ...stopped);
  young.clear();
});
afterAll(() => real.stop());

async function signal(how: "SIGSTOP" | "SIGCONT", ...positions: number[]): Promise<void> {
  for (const at of positions) {
    await real.stores[at]?.server.kill(how);
    if (how === "SIGSTOP") stopped.add(at);
    else stopped.delete(at);
  }
}

async function restart(...positions: number[]): Promise<void> {
  await Promise.all(positions.map((at) => real.stores[at]?.restart()));
  for (const at of positions) young.add(at);
}

/** Makes the server report an uptime of a day. */
function old({ set, eval: run }: Transport, isOld: () => boolean): Transport {
  return {
    set,
    async eval(...asked) {
      const reply = await run(...asked);
      if (!isOld() || !Array.isArray(reply)) return reply;
      return reply.map((part) => `${part}`.replace(/^(=[0-9a-f]{40}) \d+$/, "$1 86400"));
    },
  };
}

/** Creates locks over all five servers. The clock does not wait for responses from a paused server. */
function locksIn(time: PacedClock, settings: QuorumOptions = {}, options: LocksOptions = {}): Locks {
  const parts = clients.map(({ transport }, at) =>
    time.over(
      old(transport, () => !young.has(at)),
      () => !stopped.has(at),
    ),
  );
  return createLocks(quorum(parts, settings), { ttl: TTL, wait: 0, clock: time.clock, ...options });
}

const nothingLeft = (name: string) =>
  expect
    .poll(async () => (await real.values(`lock:${name}`)).every((value) => value === null), {
      message: `keys of ${name} are left`,
    })
    .toBe(true);

test("a quorum can mix ioredis, node-redis, REST, a command function and memory", async () => {
  const [first, second, third, fourth] = clients.map(({ transport }, at) => ({ transport, ...real.stores[at] }));
  const server = await startRestServer({ redisUrl: third?.server?.url as string });
  const transports = [
    first?.transport as Transport,
    second?.transport as Transport,
    upstash({ url: server.url, token: server.token }),
    command(async (args) => decodeReply(await (fourth?.redis?.send(...args) ?? null))),
    memory(),
  ];
  const over = (parts: Transport[]) =>
    createLocks(quorum(parts, { maxTtl: 0, timeout: "30s" }), { ttl: "5m", commandTimeout: "1m", wait: 0 });
  // The order of the servers does not matter.
  const [one, other] = [over(transports), over([...transports].reverse())];
  const fences: number[] = [];
  for (const locks of [one, other, one]) {
    const lease = await locks.acquire("mixed", { owner: "somebody" });
    fences.push(lease.fence);
    expect(await other.tryAcquire("mixed")).toBeNull();
    expect(await one.query("mixed")).toMatchObject({
      held: true,
      holders: [{ owner: "somebody", fence: lease.fence }],
    });
    await lease.extend("10m");
    const again = other.restore(lease.handOver());
    expect(await again.verify()).toBe(true);
    expect(await again.release()).toBe(true);
  }
  expect(fences).toEqual([...new Set(fences)].sort((a, b) => a - b));

  const forced = await one.acquire("mixed");
  const listed = [];
  for await (const { name } of other.list()) listed.push(name);
  expect(listed).toEqual(["mixed"]);
  expect(await other.forceRelease("mixed")).toBe(true);
  expect(await forced.verify()).toBe(false);
  expect(forced.signal.reason).toMatchObject({ code: "LOST", reason: "taken" });
  await Promise.all([one.close(), other.close()]);
  await nothingLeft("mixed");
  await server.close();
});

test("with two of five servers paused, a lock is acquired, renewed and released as usual", async () => {
  const time = pacedClock();
  const locks = locksIn(time);
  const before = await time.settle(locks.acquire("before", { renew: true }));
  await signal("SIGSTOP", 1, 3);
  const meanwhile = await time.settle(locks.acquire("meanwhile", { renew: true }));
  for (const lease of [before, meanwhile]) {
    expect(await time.settle(locksIn(time).tryAcquire(lease.name))).toBeNull();
    await time.pass(3 * TTL);
    expect(await time.settle(lease.verify())).toBe(true);
    expect(await time.settle(lease.release())).toBe(true);
    expect(await time.settle((await time.settle(locks.acquire(lease.name))).release())).toBe(true);
  }
  await signal("SIGCONT", 1, 3);
  for (const { name } of [before, meanwhile]) await nothingLeft(name);
  await time.settle(locks.close());
});

test("with three of five servers paused, the signal fires within the TTL and no other caller acquires the lock", async () => {
  const time = pacedClock();
  const [locks, others] = [locksIn(time), locksIn(time)];
  const lease = await time.settle(locks.acquire("majority stopped", { renew: true }));
  await time.pass(TTL / 2);
  const renewed = time.clock.monotonic();
  await signal("SIGSTOP", 0, 2, 4);
  const errors = [];
  while (!lease.signal.aborted) {
    errors.push((await time.settle(outcome(others.tryAcquire(lease.name)))).error);
    await time.pass(1000);
  }
  expect(lease.signal.reason).toMatchObject({ code: "LOST", reason: "unreachable" });
  expect(time.clock.monotonic() - renewed).toBeLessThan(TTL);
  expect(errors.length).toBeGreaterThan(1);
  for (const error of errors) expect(error).toMatchObject({ code: "BACKEND", errors: { length: 3 } });
  await time.settle(outcome(lease.release()));
  await time.settle(Promise.all([locks.close(), others.close()]));
  await signal("SIGCONT", 0, 2, 4);
  await nothingLeft(lease.name);
});

test("during a rolling restart with data loss, the holder restores the lock on each server and keeps it exclusive", async () => {
  const time = pacedClock();
  const lease = await time.settle(locksIn(time).acquire("rolling", { renew: true }));
  // One client waits before trusting a restarted server, and the other trusts it immediately.
  const others = [locksIn(time), locksIn(time, { maxTtl: 0 })];
  for (const at of [0, 1, 2, 3, 4]) {
    await restart(at);
    for (const locks of others) expect(await time.settle(locks.tryAcquire("rolling"))).toBeNull();
    expect((await real.values("lock:rolling"))[at]).toBeNull();
    await time.pass(TTL / 3 + 1000);
    expect(await real.values("lock:rolling")).toEqual(Array(5).fill(lease.token));
    young.delete(at);
  }
  expect(lease.held).toBe(true);
  expect(await time.settle(lease.release())).toBe(true);
  await nothingLeft("rolling");
  expect((await time.settle(others[1]!.acquire("rolling"))).fence).toBeGreaterThan(lease.fence);
  await time.settle(Promise.all(others.map((locks) => locks.close())));
});

test("a majority that restarts empty gets no vote, is reported in the error, and cannot grant a second lease", async () => {
  const time = pacedClock();
  const [holders, others, careless] = [locksIn(time), locksIn(time), locksIn(time, { maxTtl: 0 })];
  const lease = await time.settle(holders.acquire("forgotten"));
  await restart(0, 1, 2);
  expect((await time.settle(outcome(others.tryAcquire("forgotten")))).value ?? null).toBeNull();
  const error = await time.settle(failsWith("BACKEND", others.tryAcquire("unknown")));
  expect(error.errors.map((each) => (each as { position?: number }).position)).toEqual([0, 1, 2]);
  expect(error.message).toMatch(/started \d+ s ago and may have lost a lock.* counts once .*60000 ms/);
  expect(lease.held).toBe(true);
  // Without that wait the lock would have two holders.
  const second = await time.settle(careless.tryAcquire("forgotten"));
  expect([lease.held, second?.held]).toEqual([true, true]);
  await time.settle(Promise.all([holders.close(), others.close(), careless.close()]));
});

test("a server's vote counts if the user lacks permission to read its uptime with INFO", async () => {
  // ioredis warns that it skips its ready check.
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const user = ["on", ">word", "~*", "+@all", "-info"];
  await Promise.all(real.stores.map(({ redis }) => redis.send("ACL", "SETUSER", "limited", ...user)));
  const limited = await real.clients(real.stores.map(({ server }) => server.url.replace("//", "//limited:word@")));
  const time = pacedClock();
  const parts = limited.map(({ transport }) => time.over(transport));
  const locks = createLocks(quorum(parts), { wait: 0, ttl: "30m", clock: time.clock });
  expect(await time.settle((await time.settle(locks.acquire("limited"))).release())).toBe(true);
  await time.settle(locks.close());
});

const INSTANCES = 3;

test("with maxOutage, a scheduled run happens once although a majority of the servers was silent", async () => {
  const real = await realStores(3);
  const proxies = await Promise.all(real.stores.map(({ server }) => startTcpProxy(server.port)));
  onTestFinished(async () => {
    await real.stop();
    await Promise.all(proxies.map((proxy) => proxy.close()));
  });

  const failedInstances = new Set<number>();
  const instances = await Promise.all(
    Array.from({ length: INSTANCES }, async (_, instance) => {
      const transports = (await real.clients(proxies.map(({ url }) => url))).map(({ transport }) => transport);
      await Promise.all(transports.map((transport) => transport.eval("return 'ready'", [], [])));

      function onEvent({ type }: LockEvent): void {
        if (type === "failed") failedInstances.add(instance);
      }
      return createLocks(quorum(transports, { maxTtl: 0, timeout: "1s" }), { onEvent });
    }),
  );

  // These servers still grant the lock, so they hold the tokens of failed attempts when they respond again.
  const silentProxies: TcpProxy[] = proxies.slice(1);
  for (const proxy of silentProxies) proxy.blackhole(true, "replies");

  const job = vi.fn();
  const options = { skipIfHeld: true, maxOutage: "20s", minHold: "5m" } as const;
  const calls = Promise.allSettled(instances.map((locks) => locks.request("job", options, job)));
  await expect.poll(() => failedInstances.size).toBe(INSTANCES);
  for (const proxy of silentProxies) proxy.blackhole(false);

  expect((await calls).filter(({ status }) => status === "rejected")).toEqual([]);
  expect(job).toHaveBeenCalledOnce();
});
