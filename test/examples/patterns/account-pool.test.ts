/** Tests examples/patterns/account-pool.ts in virtual time. */
import { createHash } from "node:crypto";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { withAccount } from "../../../examples/patterns/account-pool.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { exampleFileBody } from "../../support/docs/samples.ts";
import { type Instance, SimulatedApp } from "../../support/docs/simulated-app.ts";

const sample = `${exampleFileBody("patterns/account-pool.ts")}
  return withAccount(locks, ["bot-1", "bot-2", "bot-3"], exportOrders);`;
const ACCOUNTS = 3;

/** Runs callers of the example, and records how they use the accounts. */
class Pool {
  readonly app = new SimulatedApp();
  readonly users = new Map<string, Instance>();
  readonly usedTwice: string[] = [];
  started = 0;
  /** How many times a caller had a permit but found every account locked. */
  retries = 0;

  call(duration: number, code = sample): void {
    this.app.start(1, code, (instance) => ({
      createHash,
      sleep: (ms: number) => {
        this.retries++;
        return this.app.sleep(ms);
      },
      exportOrders: async (account: string, { signal }: { signal: AbortSignal }) => {
        if (this.users.has(account)) this.usedTwice.push(account);
        this.users.set(account, instance);
        this.started++;
        // The work stops using the account when it finishes or its signal aborts.
        await new Promise<void>((resolve) => {
          const stop = () => {
            if (this.users.get(account) === instance) this.users.delete(account);
            resolve();
          };
          signal.addEventListener("abort", stop);
          if (duration < Infinity) this.app.sleep(duration).then(stop);
        });
      },
    }));
  }
}

test.each([0, 70, 900, 2500])(
  "with a caller every %i ms, no account is used twice at once and every caller is served",
  async (interval) => {
    const pool = new Pool();
    let mostInUse = 0;
    for (let caller = 0; caller < 30; caller++) {
      pool.call(500 + ((caller * 7919) % 15_000));
      await pool.app.clock.advance(interval);
      mostInUse = Math.max(mostInUse, pool.users.size);
    }
    await pool.app.clock.advance(300_000);
    expect(pool.app.states).toEqual(Array(30).fill("ended"));
    expect(pool).toMatchObject({ usedTwice: [], started: 30, retries: 0 });
    expect(mostInUse).toBe(ACCOUNTS);
  },
);

test("callers share the last free account while the others stay busy for longer than wait", async () => {
  const pool = new Pool();
  for (const duration of [600_000, 1000, 600_000]) {
    pool.call(duration);
    await pool.app.clock.advance(10);
  }
  for (let caller = 0; caller < 10; caller++) pool.call(15_000);
  await pool.app.clock.advance(299_000);
  expect(pool.app.states.slice(ACCOUNTS)).toEqual(Array(10).fill("ended"));
  expect(pool.usedTwice).toEqual([]);
});

test("a caller times out only if every account was busy for the whole wait", async () => {
  const pool = new Pool();
  for (let caller = 0; caller <= ACCOUNTS; caller++) pool.call(600_000);
  await pool.app.clock.advance(299_000);
  expect(pool.app.states).toEqual(Array(ACCOUNTS + 1).fill("running"));
  await pool.app.clock.advance(2000);
  expect(pool.app.states.filter((state) => isLockError(state, "TIMEOUT"))).toHaveLength(1);
  expect(pool.users.size).toBe(ACCOUNTS);
});

test("a caller gets a crashed process's account even if its permit expires first", async () => {
  const pool = new Pool();
  // Acquiring the account later than the permit also makes it expire later.
  pool.call(Infinity, sample.replace("while (true)", "await sleep(5000); while (true)"));
  await pool.app.clock.advance(6000);
  pool.retries = 0;
  for (const duration of [600_000, 600_000, 1000]) {
    pool.call(duration);
    await pool.app.clock.advance(10);
  }
  pool.app.instances[0]?.kill();
  await pool.app.clock.advance(40_000);
  expect(pool.app.states.at(-1)).toBe("ended");
  expect(pool.usedTwice).toEqual([]);
  expect(pool.retries).toBeGreaterThan(0);
});

test("an error in the work frees both the account and the permit", async () => {
  const app = new SimulatedApp();
  const error = new Error("The export failed");
  app.start(10, sample, () => ({ createHash, exportOrders: () => Promise.reject(error) }));
  await app.clock.advance(20_000);
  expect(app.states).toEqual(Array(10).fill(error));
});

test.each([undefined, null, "orders"])(
  "work that returns %s runs once, and the caller gets that result",
  async (result) => {
    const exportOrders = vi.fn(async () => result);
    expect(await new SimulatedApp().run(sample, { createHash, exportOrders })).toMatchObject({
      state: "ended",
      value: result,
    });
    expect(exportOrders).toHaveBeenCalledOnce();
  },
);

test("an API key reaches the work, but neither the events nor the backend", async () => {
  const store = memory();
  const onEvent = vi.fn();
  await using locks = createLocks(store, { onEvent });

  const seen = await withAccount(locks, ["made-up-key"], async (account) => ({ account, stored: store.entries() }));

  expect(seen.account).toBe("made-up-key");
  expect(onEvent).toHaveBeenCalled();
  expect(JSON.stringify([seen.stored, onEvent.mock.calls])).not.toContain("made-up-key");
});
