import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { createLocks, type Locks } from "../../../src/index.ts";
import { CLIENTS, type ConnectedTransport, REST_CLIENTS } from "../../support/redis/clients.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const names = [...Object.keys(CLIENTS), ...Object.keys(REST_CLIENTS)];
const locks = new Map<string, Locks>();
const close: (() => unknown)[] = [];

beforeAll(async () => {
  const redisUrl = inject("redisUrl");
  const server = await startRestServer({ redisUrl });
  close.push(server.close);
  const add = (name: string, { transport, close: end }: ConnectedTransport) => {
    close.unshift(end);
    locks.set(name, createLocks(transport, { prefix: `${inject("redisPrefix")}exclusion:`, ttl: "60s" }));
  };
  for (const [name, connect] of Object.entries(CLIENTS)) add(name, await connect(redisUrl));
  for (const [name, speak] of Object.entries(REST_CLIENTS)) add(name, { transport: await speak(server), close() {} });
});

afterAll(async () => {
  for (const each of locks.values()) await each.close();
  for (const each of close) await each();
});

test.concurrent.each(names)(
  "a lock that is held through %s excludes all other clients until it is released",
  async (name) => {
    const own = locks.get(name) as Locks;
    const others = names.filter((other) => other !== name).map((other) => [other, locks.get(other) as Locks] as const);
    const lease = await own.acquire(name, { owner: name });
    for (const [other, theirs] of others) {
      expect(await theirs.tryAcquire(name), other).toBe(null);
      expect(await theirs.tryAcquire(name, { fence: false }), other).toBe(null);
      expect((await theirs.query(name)).holders, other).toMatchObject([{ owner: name, fence: lease.fence }]);
    }
    expect(await lease.release()).toBe(true);

    let { fence } = lease;
    for (const [other, theirs] of others) {
      const next = await theirs.acquire(name);
      expect(next.fence, other).toBeGreaterThan(fence);
      expect(await own.tryAcquire(name), other).toBe(null);
      expect(await next.release(), other).toBe(true);
      fence = next.fence;
    }
  },
);

test.concurrent("a lease can be handed over from each adapter to the next", async () => {
  let serialized = (await (locks.get(names[0] as string) as Locks).acquire("handed over")).handOver();
  for (const name of names) {
    const lease = (locks.get(name) as Locks).restore(serialized);
    expect(await lease.verify(), name).toBe(true);
    serialized = lease.handOver();
  }
  expect(await (locks.get(names[0] as string) as Locks).restore(serialized).release()).toBe(true);
});
