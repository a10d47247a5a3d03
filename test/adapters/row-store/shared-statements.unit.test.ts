// Which steps share a statement, and when. "Shared statements" in docs/internals/row-stores.md has the interleavings.
import { aroundEach, expect, test, vi } from "vitest";
import { Limiter, Priority, type Slot } from "../../../adapters/row-store/limiter.ts";
import { SharedStatements, type Statements } from "../../../adapters/row-store/shared-statements.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

aroundEach((runTest) => withOwnFakeTimers(runTest, { toFake: ["setTimeout", "clearTimeout", "performance"] }));

interface Reply {
  reply: string;
}

interface Statement {
  names: string[];
  respond(): Promise<unknown>;
  /** As PostgreSQL does with an error that rolls the statement back. */
  reject(): Promise<unknown>;
  fail(error: Error): Promise<unknown>;
}

const settle = () => vi.advanceTimersByTimeAsync(0);

/** A database that only responds when the test says so. Each step's reply is its name. */
function createFixture({ connections = 1, slots = 8 } = {}) {
  const statements: Statement[] = [];
  const send = (names: string[]) =>
    new Promise<Reply[] | undefined>((resolve, reject) => {
      const endWith = (end: () => void) => Promise.resolve().then(end).then(settle);
      statements.push({
        names,
        respond: () => endWith(() => resolve(names.map((reply) => ({ reply })))),
        reject: () => endWith(() => resolve(undefined)),
        fail: (error) => endWith(() => reject(error)),
      });
    });
  const kind: Statements<string, Reply> = {
    run: async (name) => (await send([name]))?.[0] as Reply,
    runTogether: send,
  };
  const shared = new SharedStatements(connections);
  const limiter = new Limiter({ slots, slotTtl: Infinity }, "Check it");

  function start(request: string, { lock = request, group = "acquisitions" } = {}) {
    const run = (slot: Slot) => shared.run({ lock, group, statements: kind, request, slot });
    return outcome(limiter.run({}, Priority.request, run));
  }

  return {
    statements,
    limiter,
    start,
    burst: (size: number) => Array.from({ length: size }, (_, index) => start(`${index}`)),
    sent: () => statements.map(({ names }) => names),
    sizes: () => statements.map(({ names }) => names.length),
    /** Also responds to the statements that follow. */
    async respondToAll() {
      for (const statement of statements) await statement.respond();
    },
  };
}

test("a step waits for nobody while a connection is free, and sets no timer", () => {
  const { start, sent } = createFixture({ connections: 2 });

  start("a");
  start("b");

  expect(sent()).toEqual([["a"], ["b"]]);
  expect(vi.getTimerCount()).toBe(0);
});

test("the steps that wait for a connection share a statement, and each gets its own reply", async () => {
  const { burst, sent, respondToAll } = createFixture();

  const calls = burst(3);
  await respondToAll();

  expect(sent()).toEqual([["0"], ["1", "2"]]);
  expect(await Promise.all(calls)).toMatchObject(["0", "1", "2"].map((reply) => ({ value: { reply } })));
  expect(vi.getTimerCount()).toBe(0);
});

test("a statement names each row only once", async () => {
  const { start, sent, respondToAll } = createFixture();

  start("first");
  for (const name of ["a", "a again", "b"]) start(name, { lock: name.slice(0, 1) });
  await respondToAll();

  expect(sent()).toEqual([["first"], ["a", "b"], ["a again"]]);
});

test("a statement has at most 48 rows", async () => {
  const { burst, sizes, respondToAll } = createFixture();

  burst(101);
  await respondToAll();

  expect(sizes()).toEqual([1, 48, 48, 4]);
});

test("acquisitions and releases stay apart, and the oldest step decides which go next", async () => {
  const { start, sent, respondToAll } = createFixture();

  start("first");
  for (const name of ["1", "2"]) {
    start(`release ${name}`, { group: "releases" });
    start(`acquire ${name}`);
  }
  await respondToAll();

  expect(sent()).toEqual([["first"], ["release 1", "release 2"], ["acquire 1", "acquire 2"]]);
});

test("a statement stops counting as a busy connection after a second", async () => {
  const { burst, sizes } = createFixture();
  burst(3);

  await vi.advanceTimersByTimeAsync(999);
  expect(sizes()).toEqual([1]);

  await vi.advanceTimersByTimeAsync(1);
  expect(sizes()).toEqual([1, 2]);
  expect(vi.getTimerCount()).toBe(0);
});

test("a statement that never settles keeps at most one slot", async () => {
  const { burst, statements, limiter } = createFixture();
  burst(8 + 128);
  await vi.advanceTimersByTimeAsync(3000);
  const hung = statements.length;

  await vi.advanceTimersByTimeAsync(1000);
  for (let next = hung; next < statements.length; next++) await statements[next]?.respond();

  const work = vi.fn(() => new Promise(() => {}));
  for (let task = 0; task < 6; task++) void outcome(limiter.run({}, Priority.renewal, work));
  await settle();
  expect(work).toHaveBeenCalledTimes(6);
});

test("the steps of a rejected statement go one by one, each with a slot", async () => {
  const { burst, statements, sizes, respondToAll } = createFixture({ slots: 2 });
  const calls = burst(6);
  await settle();
  await statements[0]?.respond();

  await statements[1]?.reject();
  expect(sizes()).toEqual([1, 5, 1, 1]);

  await respondToAll();
  expect((await Promise.all(calls)).filter(({ error }) => error)).toEqual([]);
});

test("a statement that may have run fails all its steps, and sends none of them again", async () => {
  const { burst, statements, sizes } = createFixture();
  const error = new Error("no response");
  const [, ...calls] = burst(3);
  await statements[0]?.respond();

  await statements[1]?.fail(error);

  expect(await Promise.all(calls)).toMatchObject([{ error }, { error }]);
  expect(sizes()).toEqual([1, 2]);
});

test("steps that share leave their slots to a renewal, also after an earlier burst", async () => {
  const { burst, limiter, respondToAll } = createFixture({ slots: 2 });
  burst(200);
  await respondToAll();

  burst(100);
  await settle();
  const renew = vi.fn(async () => {});
  void limiter.run({}, Priority.renewal, renew);

  expect(renew).toHaveBeenCalledOnce();
  await respondToAll();
});
