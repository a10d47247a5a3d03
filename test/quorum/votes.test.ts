import { inspect } from "node:util";
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type LockEvent, type LocksOptions, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { failsWith } from "../support/outcome.ts";

const SEEDS = Array.from({ length: 20 }, (_, seed) => seed + 1);

/**
 * Starts all contenders at the same time, each closest to a different server. None of them releases. Returns the number
 * of attempts that the winner needed, and the number of holders at that point.
 */
async function contest(seed: number, trips: readonly number[], contenders: number, options: LocksOptions) {
  const clock = virtualClock(seed);
  const away = (ms: number) => new Promise<void>((resolve) => void clock.timer(ms, resolve));
  const stores = trips.map(() => memory({ clock }));
  const holders: number[] = [];
  const all = Array.from({ length: contenders }, (_, who) => {
    const parts = stores.map(({ set, eval: run }, at): Transport => {
      const trip = trips[(at - who + who * stores.length) % stores.length] as number;
      const both = async <T>(work: () => Promise<T>) => {
        await away(trip / 2);
        const answer = await work();
        await away(trip / 2);
        return answer;
      };
      return { set: (...asked) => both(() => set(...asked)), eval: (...asked) => both(() => run(...asked)) };
    });
    const onEvent = ({ type, attempts }: LockEvent) => void (type === "acquired" && holders.push(attempts));
    return createLocks(quorum(parts), { ttl: "10m", wait: "5m", clock, onEvent, ...options });
  });
  await clock.runUntilSettled(Promise.race(all.map((locks) => locks.acquire("x"))));
  const result = { tries: holders[0] as number, holders: holders.length };
  await clock.runUntilSettled(Promise.allSettled(all.map((locks) => locks.close())));
  return result;
}

test.each([
  { trips: [1, 50, 100], contenders: 3 },
  { trips: [1, 200, 400], contenders: 3 },
  { trips: [1, 20, 50, 80, 100], contenders: 5 },
  { trips: [1, 50, 100], contenders: 10 },
  { trips: [1, 100], contenders: 2 },
  { trips: [1, 20, 50, 100], contenders: 2 },
])("split votes resolve within a few attempts: round trips of $trips ms, $contenders contenders", async (field) => {
  for (const options of [{}, { retry: { jitter: 0 } }]) {
    const results = await Promise.all(SEEDS.map((seed) => contest(seed, field.trips, field.contenders, options)));
    expect(results.filter(({ holders }) => holders !== 1)).toEqual([]);
    const tries = results.map((result) => result.tries).sort((a, b) => a - b);
    expect(tries[SEEDS.length / 2]).toBeLessThanOrEqual(3);
    // Random delays can collide any number of times, so the unluckiest contest has a bound of its own.
    expect(tries.at(-2)).toBeLessThanOrEqual(8);
    expect(tries.at(-1)).toBeLessThanOrEqual(16);
  }
});

test.each(["tryAcquire", "query", "forceRelease"] as const)(
  "%s: each failed server's error is reported with its position and without secrets",
  async (method) => {
    const clock = virtualClock();
    const events: LockEvent[] = [];
    const tokens = new Set<string>();
    const says = (text: (token: string) => string): Transport => ({
      set: (_, value) => Promise.reject(new Error(text(value))),
      eval(_, __, [token = ""]) {
        if (/^t[\w-]{22}/.test(token)) tokens.add(token.slice(0, 23));
        return Promise.reject(new Error(text(token)));
      },
    });
    const talkative = says((token) => `EVAL ${token} to redis://user:pass-word@host:6379, Bearer pass-word`);
    const stores = [talkative, memory({ clock }), says((token) => `the token was ${token}`)];
    const onEvent = (event: LockEvent) => void events.push(event);
    const locks = createLocks(quorum(stores), { clock, onEvent });
    const error = await clock.runUntilSettled(failsWith("BACKEND", locks[method]("x")));
    expect(error.errors).toMatchObject([{ position: 0 }, { position: 2 }]);
    expect(error.errors[0]?.message).toMatch(/^EVAL .*redis:\/\/<secret>@host:6379, Bearer <secret>/);
    expect(error.message).toMatch(/"x" on Redis: 2 of 3 servers failed: \[0\] .*; \[2\] the token was/);
    await clock.runUntilSettled(locks.close());

    const shown = inspect([error, error.errors, error.cause, events], { depth: 9, showHidden: true });
    expect(shown).not.toContain("pass-word");
    for (const token of tokens) expect(shown).not.toContain(token);
  },
);
