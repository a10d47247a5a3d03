// The candidates run in virtual time, which only advances between their requests to a real Redis.
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { createLocks, type Locks, type Transport } from "../../src/index.ts";
import { type LeaderOptions, lead } from "../../src/leader.ts";
import { virtualClock } from "../../src/testing.ts";
import { CLIENTS, type Connect, REST_CLIENTS } from "../support/redis/clients.ts";
import { respClient } from "../support/redis/resp.ts";
import { startRedis } from "../support/servers/redis.ts";
import { overRest } from "../support/upstash/over-rest.ts";
import { countCommands } from "../support/upstash/server.ts";

const FREE_COMMANDS_PER_MONTH = 500_000;
const MINUTES_PER_MONTH = 30 * 24 * 60;

/** The figures in this file are those of docs/tasks/leader.md. */
const CONNECTIONS: [name: string, connect: Connect, commandsByDefault: number][] = [
  ["REST", overRest(REST_CLIENTS.REST), 11_500_000],
  ["ioredis", CLIENTS["ioredis 6"], 42_000_000],
];

/** Adds the result of each of the transport's methods to `requests`. */
function recording(transport: Transport, requests: unknown[]): Transport {
  return new Proxy(transport, {
    get(target, key) {
      const member = Reflect.get(target, key);
      if (typeof member !== "function") return member;

      return (...args: unknown[]) => {
        const result = member.apply(target, args);
        requests.push(result);
        return result;
      };
    },
  });
}

/** The count varies a little, because the delays are random. */
function expectAbout(commands: number, expected: number): void {
  expect(Math.abs(commands - expected)).toBeLessThan(expected / 10);
}

/** Runs an election among three processes, and counts the commands that it would send in a month. */
async function startElection(connect: Connect, options: LeaderOptions, countedMinutes: number) {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const redis = respClient(server.url);
  onTestFinished(() => redis.close());

  const clock = virtualClock();
  const requests: unknown[] = [];
  const leaders: Locks[] = [];

  async function join(): Promise<void> {
    const { transport, close } = await connect(server.url);
    const locks = createLocks(recording(transport, requests), { clock });
    const service = { start: () => leaders.push(locks), stop() {} };
    const left = lead(locks, "orders", options, service);
    onTestFinished(async () => {
      await Promise.all([locks.close({ grace: "10s" }), left]);
      await close();
    });
  }

  async function advanceMinutes(minutes: number): Promise<void> {
    for (let second = 0; second < minutes * 60; second++) {
      await clock.advance(1000);
      while (requests.length > 0) {
        await Promise.allSettled(requests.splice(0));
        await nextTurn();
      }
    }
  }

  // The polling first backs off to its interval.
  await Promise.all([join(), join(), join()]);
  await advanceMinutes(2);

  const { commands } = await countCommands(redis, () => advanceMinutes(countedMinutes));
  return { commandsPerMonth: (commands / countedMinutes) * MINUTES_PER_MONTH, leaders, advanceMinutes };
}

test.for(CONNECTIONS)("three polling candidates fit Upstash's free plan over %s", async ([, connect]) => {
  const options = { ttl: "5m", pollInterval: "1m" };
  const { commandsPerMonth, leaders, advanceMinutes } = await startElection(connect, options, 20);
  expectAbout(commandsPerMonth, 320_000);
  expect(commandsPerMonth).toBeLessThan(FREE_COMMANDS_PER_MONTH);
  expect(leaders).toHaveLength(1);

  await leaders[0]?.close({ grace: "10s" });
  await advanceMinutes(1);
  expect(leaders, "no standby took over within one interval").toHaveLength(2);
});

test.for(CONNECTIONS)(
  "three candidates with the defaults send millions of commands over %s",
  async ([, connect, expected]) => {
    const { commandsPerMonth } = await startElection(connect, {}, 1);
    expectAbout(commandsPerMonth, expected);
  },
);
