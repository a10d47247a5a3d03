import { setImmediate } from "node:timers/promises";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { SCRIPTS } from "../../../../src/protocol/all.ts";
import { RECORD_PREFIX } from "../../../../src/protocol/keys.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { latch } from "../../../support/network/fault-plan.ts";
import { failsWith, outcome } from "../../../support/outcome.ts";
import { startPostgres } from "../../../support/servers/postgres.ts";
import { asPool, keysIn } from "./support/busy-client.ts";

const server = await startPostgres();
const pool = poolAt(server.url, 2);
await pool.query(database(pool).schema);
afterAll(() => pool.end().finally(server.stop));
afterEach(() => void vi.useRealTimers());

/** The arguments after the token. */
const ARGS = { acquire: ["60000", "900000"], extend: ["60000"], "shared-extend": ["60000"], release: ["0", ""] };
/** On a pool of two, 16 steps have a slot, and 128 more wait for a shared statement without one. */
const POOL_STEPS = 16 + 128;

const tokenOf = (name: string) => `t${name.padStart(22, "x")}`;

/** A store whose database responds only after `resume`. Time does not pass unless the test advances it. */
function stalled(kind: "a pool" | "any other client") {
  const prefix = crypto.randomUUID();
  /** The names in all statements, in order. */
  const sent: string[] = [];
  const statements: string[][] = [];
  const { opened: resumed, open: resume } = latch();
  async function query(text: string, values: string[]) {
    const names = keysIn(text, values).map((key) => key.slice(prefix.length));
    sent.push(...names);
    if (names.length > 0) statements.push(names);
    await resumed;
    return pool.query(text, values);
  }
  const store = database(kind === "a pool" ? asPool(query, 2) : { query });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const send = (script: keyof typeof ARGS, name: string) =>
    outcome(
      store.eval(SCRIPTS[script], [prefix + name, RECORD_PREFIX + prefix + name], [tokenOf(name), ...ARGS[script]]),
    );
  return {
    store,
    sent,
    statements,
    send,
    burst: (size: number) => Array.from({ length: size }, (_, index) => send("acquire", `${index}`)),
    resume,
  };
}

/** Leaves out the steps of a burst that were admitted immediately. */
function withoutFirst(steps: number, names: string[]): string[] {
  const admitted = new Set(Array.from({ length: steps }, (_, index) => `${index}`));
  return names.filter((name) => !admitted.has(name));
}

describe.each([
  // Two statements to begin with, and two more for each second that they hang.
  ["a pool", { steps: POOL_STEPS, statementsIn4s: 8 }],
  ["any other client", { steps: 64, statementsIn4s: 64 }],
] as const)("%s", (kind, { steps, statementsIn4s }) => {
  test("gets a bounded number of statements, and none that has waited 4 s for a slot", async () => {
    const { sent, statements, send, burst, resume } = stalled(kind);
    const calls = burst(1000);
    await vi.advanceTimersByTimeAsync(3999);
    expect(statements).toHaveLength(statementsIn4s);
    await vi.advanceTimersByTimeAsync(1);
    resume();
    const refused = (await Promise.all(calls)).flatMap(({ error }) => error ?? []);
    expect(refused).toHaveLength(1000 - steps);
    expect(refused[0]).toMatchObject({ definitive: true, hint: expect.stringContaining("fewer locks") });
    expect((await send("acquire", "next")).value).toContain("granted");
    expect(sent).toHaveLength(steps + 1);
  });

  test("repeats its requests as often as a pool of dead connections needs", () => {
    expect(stalled(kind).store.connection).toBe("pool");
  });

  test("gets renewals first, then releases, then the rest of a burst", async () => {
    const { sent, send, burst, resume } = stalled(kind);
    const calls = burst(200);
    await setImmediate();
    calls.push(send("release", "released"), send("extend", "renewed"));
    await setImmediate();
    resume();
    expect((await Promise.all(calls)).filter(({ error }) => error)).toEqual([]);
    expect(withoutFirst(steps, sent).slice(0, 3)).toEqual(["renewed", "released", `${steps}`]);
  });
});

test("a request behind 10,000 others is rejected immediately, and sends no cleanup", async () => {
  const { store, send, burst, resume } = stalled("a pool");
  const calls = burst(POOL_STEPS);
  await setImmediate();
  calls.push(...Array.from({ length: 10_000 }, (_, index) => send("acquire", `queued ${index}`)));
  const scripts = vi.spyOn(store, "eval");
  await failsWith("BACKEND", createLocks(store).acquire("one too many", { fair: true, wait: "3s" }));
  expect(scripts).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(4000);
  resume();
  await Promise.all(calls);
});

test("on a pool, a renewal waits for no more than two shared statements per connection", async () => {
  const { statements, send, burst, resume } = stalled("a pool");
  const calls = burst(1000);
  await setImmediate();

  calls.push(send("extend", "renewed"));
  resume();
  await Promise.all(calls);

  expect(statements.slice(0, 5)).toContainEqual(["renewed"]);
});

test("a renewal does not wait behind a burst with the request that shares its row", async () => {
  const { sent, send, burst, resume } = stalled("a pool");
  const calls = burst(200);
  await setImmediate();
  calls.push(send("shared-extend", "199"));
  resume();
  await Promise.all(calls);
  expect(withoutFirst(POOL_STEPS, sent)[0]).toBe("199");
});

test("cleanups after requests that were never sent go last, also when they are retried", async () => {
  const { sent, send, burst, resume } = stalled("a pool");
  const calls = burst(POOL_STEPS + 1);
  await vi.advanceTimersByTimeAsync(4000);
  calls.push(send("acquire", "abandoned"));
  await setImmediate();
  calls.push(send("release", `${POOL_STEPS}`), send("release", "abandoned"));
  // Too many to get slots together, because a cleanup does not wait for a shared statement.
  calls.push(...Array.from({ length: 2 * POOL_STEPS }, (_, index) => send("acquire", `fresh ${index}`)));
  await setImmediate();
  resume();
  await Promise.all(calls);
  expect(withoutFirst(POOL_STEPS, sent)[0]).toBe("fresh 0");
  expect(sent).toEqual(expect.arrayContaining([`${POOL_STEPS}`, "abandoned"]));
});

test.each([
  ["any other client", "are reused after 30 s, as a Worker may have cancelled their requests", true],
  ["a pool", "stay taken however long the stall lasts", false],
] as const)("the slots of %s %s", async (kind, _, isSent) => {
  const { sent, send, burst, resume } = stalled(kind);
  const calls = burst(POOL_STEPS + 2);
  await vi.advanceTimersByTimeAsync(30_000);
  calls.push(send("acquire", "later"));
  await vi.advanceTimersByTimeAsync(4000);
  expect(sent.includes("later")).toBe(isSent);
  resume();
  await Promise.all(calls);
});
