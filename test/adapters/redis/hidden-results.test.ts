// Tracers turn a command's arguments into text, so ioredis and node-redis get a single-flight result that prints as "?".
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { Redis } from "ioredis";
import { expect, inject, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { runScheduled } from "../../../src/cron.ts";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { deleteResult, singleFlight } from "../../../src/single-flight.ts";
import { CLUSTER_CLIENTS, type Connect, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";

const SECRET = "access-token-é-🔑";
const OPTIONS: LocksOptions = { prefix: `${inject("redisPrefix")}hidden:`, commandTimeout: "30s" };

/** Returns the results of two calls, of which the second would compute another one. */
async function callTwice(locks: Locks, name: string = crypto.randomUUID()): Promise<string[]> {
  const call = (value: string) => singleFlight(locks, name, { keep: "1m" }, () => value);
  return [await call(SECRET), await call("computed again")];
}

/** Collects the commands that the clients publish for tracers, in both of the ways that tracers format them. */
function traceCommands(): string[] {
  const spans: string[] = [];
  function onCommand(message: unknown): void {
    const { args } = message as { args: unknown[] };
    spans.push(args.join(" "), JSON.stringify(args));
  }

  for (const channel of ["tracing:ioredis:command:start", "tracing:node-redis:command:start"]) {
    subscribe(channel, onCommand);
    onTestFinished(() => void unsubscribe(channel, onCommand));
  }
  return spans;
}

/** A wrapper of ioredis that only passes text on. */
function connectTextWrapper(): Redis {
  const redis = new Redis(inject("redisUrl"));
  onTestFinished(() => redis.disconnect());
  const call = redis.call.bind(redis);
  return Object.assign(redis, { call: (name: string, ...args: unknown[]) => call(name, ...args.map(String)) });
}

/** Simulates the servers of a quorum with a key suffix on the shared Redis, which may have just started. */
function createQuorum(transport: Transport): ReturnType<typeof quorum> {
  const servers = [1, 2, 3].map(
    (index): Transport => ({
      set: (key, ...rest) => transport.set(key + index, ...rest),
      eval: (script, keys, ...rest) =>
        transport.eval(
          script,
          keys.map((key) => key + index),
          ...rest,
        ),
    }),
  );
  return quorum(servers, { maxTtl: 0, timeout: "5s" });
}

const SETUPS = ["ioredis 6", "node-redis 6"].flatMap((client) =>
  ["a plain lock", "a fair lock", "a quorum"].map((setup) => ({ client, setup })),
);

test.for(SETUPS)("$client does not show tracers the result of $setup", async ({ client, setup }) => {
  const { transport, close } = await (PUBSUB_CLIENTS[client] as Connect)(inject("redisUrl"));
  onTestFinished(() => void close());
  const backend = setup === "a quorum" ? createQuorum(transport) : transport;
  await using locks = createLocks(backend, { ...OPTIONS, fair: setup === "a fair lock" });
  const name = crypto.randomUUID();
  const spans = traceCommands();

  expect(await callTwice(locks, name)).toEqual([SECRET, SECRET]);

  const ownSpans = spans.filter((span) => span.includes(name));
  expect(ownSpans).toContainEqual(expect.stringMatching(/ \?$/));
  expect(ownSpans).toContainEqual(expect.stringMatching(/,"\?"]$/));
  expect(ownSpans.filter((span) => span.includes("access-token"))).toEqual([]);
});

test.for(Object.entries(PUBSUB_CLIENTS))("%s stores the result unchanged", async ([, connect]) => {
  const { transport, close } = await connect(inject("redisUrl"));
  onTestFinished(() => void close());
  await using locks = createLocks(transport, OPTIONS);

  expect(await callTwice(locks)).toEqual([SECRET, SECRET]);
});

test.for(Object.entries(CLUSTER_CLIENTS))("%s stores the result unchanged on a Cluster", async ([, connect]) => {
  const { transport, close } = await connect(inject("clusterNodes"));
  onTestFinished(() => void close());
  await using locks = createLocks(transport, OPTIONS);

  expect(await callTwice(locks)).toEqual([SECRET, SECRET]);
});

test("command() gets the result as a string", async () => {
  const redis = connectTextWrapper();
  await using locks = createLocks(
    command((args) => redis.call(...(args as [string]))),
    OPTIONS,
  );

  expect(await callTwice(locks)).toEqual([SECRET, SECRET]);
});

test("behind a wrapper that sends text, each holder still has its own token", async () => {
  await using locks = createLocks(ioredis(connectTextWrapper()), { ...OPTIONS, fence: false, onEvent() {} });
  const stale = await locks.acquire("text");
  await locks.forceRelease("text");
  await using next = await locks.acquire("text");

  await stale.release();

  expect(await next.verify()).toBe(true);
});

test("behind a wrapper that sends text, no caller gets the placeholder as its result", async () => {
  await using locks = createLocks(ioredis(connectTextWrapper()), OPTIONS);

  expect(await callTwice(locks)).toEqual([SECRET, "computed again"]);
});

test("a scheduled job's history is no secret, so it also passes a wrapper that sends text", async () => {
  await using locks = createLocks(ioredis(connectTextWrapper()), OPTIONS);
  const name = crypto.randomUUID();
  const options = { at: new Date(Math.floor(Date.now() / 1000) * 1000), wait: "5s" };
  const call = () => runScheduled(locks, name, options, () => {});

  expect([await call(), await call()]).toEqual([true, false]);
  await deleteResult(locks, name);
});
