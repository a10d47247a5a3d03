// An application can load two versions of holdfast, for example through a dependency.
import { DatabaseSync } from "node:sqlite";
import { afterAll, describe, expect, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";
import { durableObject } from "../../../adapters/durable-object.ts";
import manifest from "../../../package.json" with { type: "json" };
import type { Transport } from "../../../src/index.ts";
import { VERSION } from "../../../src/protocol/version.ts";
import { faulty } from "../../../src/testing.ts";
import { rejection } from "../../support/outcome.ts";
import { PAIRS, released, today, type Version } from "./versions.ts";

vi.resetModules();
vi.doMock("../../../src/protocol/version.ts", async (importOriginal) => ({
  ...(await importOriginal()),
  VERSION: "99.0.0",
}));
const later = await import("../../../src/index.ts");
vi.doUnmock("../../../src/protocol/version.ts");
vi.resetModules();

const db = new DatabaseSync(":memory:");
afterAll(() => db.close());

const REFUSAL = { code: "OPTIONS", message: expect.stringMatching(/one version.*npm ls holdfast/) };
const createQuorum = ({ quorum, memory }: Version) => quorum([memory(), memory(), memory()]);

test("the version in the source is the package's", () => {
  expect(VERSION).toBe(manifest.version);
});

test.each<[string, () => Transport | ReturnType<typeof createQuorum>]>([
  ["memory", () => today.memory()],
  ["database", () => today.database(db)],
  ["durableObject", () => durableObject({ idFromName: vi.fn(), get: vi.fn() })],
  ["upstash", () => today.upstash({ url: "https://db.example", token: "token" })],
  ["command", () => command(vi.fn())],
  ["faulty", () => faulty(today.memory())],
  ["quorum", () => createQuorum(today)],
])("a later version's createLocks refuses %s", (_, createBackend) => {
  const backend = createBackend();

  expect(() => later.createLocks(backend)).toThrow(expect.objectContaining(REFUSAL));
});

describe.each(PAIRS)("createLocks of $holder, with $other", ({ ours, theirs }) => {
  test("refuses an adapter", () => {
    expect(() => ours.createLocks(theirs.memory())).toThrow(expect.objectContaining(REFUSAL));
  });

  test("refuses a quorum", () => {
    expect(() => ours.createLocks(createQuorum(theirs))).toThrow(expect.objectContaining(REFUSAL));
  });

  test.each([{}, { skipIfHeld: true }])("runs no work if a wrapper hides the version: %j", async (options) => {
    const store = theirs.memory();
    const wrapper = { set: store.set, eval: store.eval };
    const work = vi.fn();
    await using locks = ours.createLocks(wrapper, { wait: 100, commandTimeout: 100, onEvent() {} });

    await expect(locks.request("job", options, work)).rejects.toThrow("holdfast's own scripts");

    expect(work).not.toHaveBeenCalled();
    expect(store.entries()).toEqual([]);
  });
});

test("singleFlight and guard refuse the objects of the release", async () => {
  await using locks = released.createLocks(released.memory());
  const lease = await locks.acquire("x");

  expect(await rejection(today.singleFlight(locks, "x", { keep: 0 }, () => 1))).toMatchObject(REFUSAL);
  expect(() => today.database(db).guard(lease)).toThrow(expect.objectContaining(REFUSAL));
});
