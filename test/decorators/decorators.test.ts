import { beforeEach, describe, expect, test, vi } from "vitest";
import * as decorators from "../../src/decorators.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { COMPILERS, evaluate } from "./compile.ts";
import type { Invoices } from "./invoices.ts";

describe.each(COMPILERS)("@locked compiled by %s", (_, compile) => {
  let world: ReturnType<typeof virtualLocks>;
  let Compiled: typeof Invoices;
  let invoices: Invoices;
  beforeEach(async () => {
    world = virtualLocks();
    globalThis.invoiceLocks = world.locks;
    ({ Invoices: Compiled } = evaluate(await compile()));
    invoices = new Compiled(world.locks);
  });

  test("runs the method under the lock named by its arguments, preserving this, the arguments and the result", async () => {
    const { clock, rival } = world;
    const pause = () => new Promise<void>((resolve) => void clock.timer(500, resolve));
    const twice = Promise.all([invoices.charge("7", pause), invoices.charge("7", pause)]);
    await clock.advance(100);
    expect(await rival.query("invoice:7")).toMatchObject({ held: true, holders: [{ owner: "charging" }] });
    expect(await clock.runUntilSettled(twice)).toEqual(Array(2).fill({ id: "7", by: invoices }));
    expect([invoices.log, invoices.overlaps]).toEqual([["charge 7", "charge 7"], 0]);
    const other = Promise.all([invoices.charge("8", pause), invoices.charge("9", pause)]);
    await clock.runUntilSettled(other);
    expect(invoices.overlaps).toBe(1);
  });

  test("accepts lock options, and passes on errors from the lock and the method", async () => {
    await world.rival.acquire("all");
    expect(await rejection(invoices.close())).toMatchObject({ code: "TIMEOUT", lockName: "all" });
    expect(await rejection(invoices.refund())).toMatchObject({ message: "which one?" });
  });

  test("the name function can use this", async () => {
    expect(await invoices.refund("5")).toBe("held");
  });

  test("works on static methods", async () => {
    expect(await Compiled.count()).toBe(world.locks);
    expect(world.events.filter(({ type }) => type === "released")).toMatchObject([{ name: "count" }]);
  });

  test("the locks function is evaluated on every call", async () => {
    await invoices.close();
    const { locks, events } = virtualLocks();
    globalThis.invoiceLocks = locks;
    await invoices.close();
    expect(events.filter(({ type }) => type === "acquired")).toHaveLength(1);
  });

  test("an invalid name or missing locks cause a rejection, and the method does not run", async () => {
    globalThis.invoiceLocks = undefined as never;
    expect(await rejection(invoices.close())).toBeInstanceOf(TypeError);
    expect(await rejection(invoices.charge("x".repeat(2000), async () => {}))).toMatchObject({ code: "OPTIONS" });
    expect(invoices.log).toEqual([]);
  });
});

const { locked } = decorators;
type Requesting = decorators.Requesting;

test("only methods can be decorated", () => {
  const { locks } = virtualLocks();
  const decorate = locked({ name: "x", locks }) as (...args: unknown[]) => unknown;
  const refused = expect.objectContaining({ code: "OPTIONS", message: expect.stringContaining("methods") });
  for (const kind of ["class", "getter", "field", "accessor"]) {
    expect(() => decorate(() => {}, { kind })).toThrow(refused);
  }
  expect(() => decorate({}, "field")).toThrow(refused);
  expect(() => decorate({}, "getter", { get: () => 1 })).toThrow(refused);
});

test("invalid options throw when the class is defined if the locks are passed directly", () => {
  const { locks } = virtualLocks();
  const refused = expect.objectContaining({ code: "OPTIONS" });
  expect(() => locked({ name: "x", locks, ttl: 5 })).toThrow(refused);
  expect(() => locked({ name: "", locks })).toThrow(refused);
  expect(() => locked({ name: "x", locks: {} as never })).toThrow(refused);
  expect(() => locked({ name: "x" } as never)).toThrow(refused);
});

test("a name function is not called when the class is defined", () => {
  const name = vi.fn(() => "x");

  locked({ name, locks: virtualLocks().locks });

  expect(name).not.toHaveBeenCalled();
});

test("with ifAvailable, a call resolves to undefined without running while the lock is held", async () => {
  const { locks, rival } = virtualLocks();
  let runs = 0;
  const decorate = (through: Requesting) =>
    locked({ name: "tick", locks: through, ifAvailable: true })(async () => ++runs as number | undefined, {
      kind: "method",
    } as ClassMethodDecoratorContext<unknown, () => Promise<number | undefined>>);
  const tick = decorate(locks);
  const held = await rival.acquire("tick");
  expect([await tick(), runs]).toEqual([undefined, 0]);
  await held.release();
  expect([await tick(), runs]).toEqual([1, 1]);

  // A custom wrapper that drops the callback's argument, which hides whether the lock was acquired.
  const hiding: Requesting = {
    request: (name, options, callback) => locks.request(name, options, () => callback()),
  };
  expect(await rejection(decorate(hiding)())).toMatchObject({ code: "OPTIONS" });
  expect(runs).toBe(1);
});

test("accepts locks from any copy of the package, including wrapped ones", async () => {
  const { store, clock } = virtualLocks();
  const locks = createLocks(store, { clock });
  const names: string[] = [];
  const wrapped = {
    ...locks,
    request: (name: string, ...rest: [never, never]) => {
      names.push(name);
      return locks.request(name, ...rest);
    },
  } as unknown as Locks;
  const decorate = locked({ name: "x", locks: wrapped }) as (...args: unknown[]) => () => Promise<unknown>;
  expect(await decorate(async () => 1, { kind: "method" })()).toBe(1);
  expect(names).toEqual(["x"]);
});

describe("metadata that another decorator added to the method", () => {
  const decorated = () => {
    const marked = Object.assign(async function tick(_at: number, _by: string) {}, { cron: "* * * * *" });
    Object.defineProperty(marked, Symbol.for("hidden"), { value: "route" });
    return marked;
  };
  const options = () => ({ name: "x", locks: virtualLocks().locks });
  const legacy = (method: unknown) => {
    const descriptor = { value: method, configurable: true, writable: true };
    (locked(options()) as (...args: unknown[]) => void)({}, "tick", descriptor);
    return descriptor.value;
  };
  const standard = (method: unknown) =>
    (locked(options()) as (...args: unknown[]) => unknown)(method, { kind: "method", name: "tick" });

  test.each([
    ["standard decorators", standard],
    ["legacy decorators", legacy],
  ])("is preserved, along with the method's name and length: %s", (_, decorate) => {
    const made = decorate(decorated()) as ReturnType<typeof decorated>;
    expect([made.cron, made.name, made.length]).toEqual(["* * * * *", "tick", 2]);
    expect(Object.getOwnPropertyDescriptor(made, Symbol.for("hidden"))?.value).toBe("route");
    // When compiled for older engines, a method is an ordinary function with a prototype.
    expect((decorate(function old() {}) as () => void).name).toBe("old");
  });

  test("is preserved if it is stored with reflect-metadata", async () => {
    const before = new Set(Reflect.ownKeys(Reflect));
    await import(new URL("../docs/node_modules/reflect-metadata/Reflect.js", import.meta.url).href);
    try {
      const { defineMetadata, getOwnMetadata } = Reflect as unknown as Record<string, (...args: unknown[]) => unknown>;
      const method = decorated();
      defineMetadata?.("CRON", "* * * * *", method);
      for (const decorate of [standard, legacy]) expect(getOwnMetadata?.("CRON", decorate(method))).toBe("* * * * *");
    } finally {
      for (const key of Reflect.ownKeys(Reflect)) if (!before.has(key)) Reflect.deleteProperty(Reflect, key);
    }
  });
});
