/** Faults whose error messages could point the user to the wrong cause. */
import { Redis } from "ioredis";
import { afterAll, expect, inject, onTestFinished, test, vi } from "vitest";
import { command, type Send } from "../../../../adapters/command.ts";
import { ioredis } from "../../../../adapters/ioredis.ts";
import { memory } from "../../../../adapters/memory.ts";
import { redisSubscriptions } from "../../../../adapters/redis/subscriptions.ts";
import { createLocks, type Locks, type Transport } from "../../../../src/index.ts";
import { quorum } from "../../../../src/quorum.ts";
import { singleFlight } from "../../../../src/single-flight.ts";
import { rejection } from "../../../support/outcome.ts";

const prefix = `${inject("redisPrefix")}causes:`;
const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

function open(transport: Parameters<typeof createLocks>[0], options = {}): Locks {
  const locks = createLocks(transport, { prefix, wait: "1m", maxAttempts: 2, retry: () => 5, ...options });
  onTestFinished(() => locks.close());
  return locks;
}
const messageOf = async (call: Promise<unknown>) => ((await rejection(call)) as Error).message;

const WAITS: Record<string, (locks: Locks, name: string) => Promise<unknown>> = {
  "in the queue": (locks, name) => locks.request(name, () => {}),
  "by polling": (locks, name) => locks.request(name, { fair: false }, () => {}),
  "with a limit": (locks, name) => locks.request(name, { limit: 2 }, () => {}),
  "in singleFlight": (locks, name) => singleFlight(locks, name, { keep: "1m" }, () => {}),
  "on a quorum": (_, name) => open(quorum([ioredis(redis)], { maxTtl: 0, timeout: "1m" })).request(name, () => {}),
};

test.each(Object.entries(WAITS))("a wait %s reports a missing expiry only if the key has none", async (name, wait) => {
  const locks = open(ioredis(redis));
  onTestFinished(async () => void (await redis.del(prefix + name)));
  await redis.set(prefix + name, "Ann");
  expect(await messageOf(wait(locks, name))).toContain("has no expiry");
  expect(await redis.get(prefix + name)).toBe("Ann");
  await redis.pexpire(prefix + name, 60_000);
  expect(await messageOf(wait(locks, name))).not.toContain("expiry");
});

test.each(Object.entries(WAITS))("a timed-out wait %s has its caller in the stack trace", async (name, wait) => {
  await open(ioredis(redis)).acquire(name);
  async function theCaller(options: object): Promise<void> {
    await wait(open(ioredis(redis), options), name);
  }
  for (const options of [{}, { waitUntil: () => {} }])
    expect(await rejection(theCaller(options))).toMatchObject({
      code: "TIMEOUT",
      stack: expect.stringContaining("theCaller"),
    });
});

test.each<[string, Send]>([
  ["passes the array as the command name", (args) => redis.call(`${args}`)],
  ["drops the arguments", ([name = ""]) => redis.call(name)],
  ["has lost its client", (args) => Object(redis).client.send(args)],
  ["returns nothing", async () => {}],
  ["passes Bun's client a single array", () => Promise.reject(new Error("Arguments must be an array"))],
])("the error blames a send function that %s", async (_, send) => {
  expect(await messageOf(open(command(send), { commandTimeout: "1s" }).query("x"))).toContain(
    "Check the function passed to command()",
  );
});

test.each([6000, 60_000])("the error blames fake timers that jump by %i ms with memory()", async (ms) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const message = messageOf(createLocks(memory()).tryAcquire("x"));
  vi.advanceTimersByTime(ms);
  expect(await message).toContain("Advance fake timers with their Async functions");
});

test("a server that rejects TIME in scripts fails immediately, but works with fence: false", async () => {
  const real = ioredis(redis);
  // Redis rejects ROLE in scripts with the same message.
  const transport: Transport = {
    ...real,
    eval: (script, ...rest) => real.eval(script.replaceAll("'TIME'", "'ROLE'"), ...rest),
  };
  const locks = open(transport, { maxAttempts: Infinity, wait: "1h" });
  expect(await messageOf(locks.acquire("time"))).toMatch(/allow TIME in scripts.*fence: false/);
  const unfenced = open(transport, { maxAttempts: Infinity, fence: false });
  expect(await Promise.all([1, 2, 3].map((turn) => unfenced.request("time", () => turn)))).toEqual([1, 2, 3]);
});

test("passing an array of clients, as for redlock, gives an error that points to the adapter", () => {
  expect(() => createLocks([redis] as never)).toThrow(/ioredis\(client\).*holdfast\/quorum/);
});

test.each(["unsupported command 'subscribe'", "ERR unknown command 'subscribe'", "the connection was closed"])(
  "the error blames a proxy without SUBSCRIBE: %s",
  async (words) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { listen } = redisSubscriptions({}, () => {
      throw new Error(words);
    });
    const error = listen("channel", () => {}).catch((error) => error);
    await vi.advanceTimersByTimeAsync(6000);
    expect((await error).hint).toMatch(/proxy.*SUBSCRIBE.*wakeups: false/);
  },
);

test("the pub/sub connection sends no CLIENT command, which would hide a server's max clients error", async () => {
  const duplicate = vi.spyOn(redis, "duplicate");
  onTestFinished(() => duplicate.mockRestore());
  (await ioredis(redis).wakeups?.listen("holdfast:causes", () => {}))?.();
  expect(duplicate.mock.results[0]?.value.options).toMatchObject({
    disableClientInfo: true,
    maintNotifications: "disabled",
  });
});

test("the error message omits the script line that Valkey 9.1 appends", async () => {
  const words = "WRONGTYPE Operation against a key holding the wrong kind of value";
  const locks = open(command(() => Promise.reject(new Error(`${words} script: on @user_script:15.`))));
  expect(await messageOf(locks.query("x"))).toContain(`${words}. This key holds other data`);
});
