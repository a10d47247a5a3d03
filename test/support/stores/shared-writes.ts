// What every store that shares its writes must do. "Shared statements" in docs/internals/row-stores.md has the
// interleavings.
import { expect, test, vi } from "vitest";
import { type Change, HOUR, type Row } from "../../../adapters/row-store/row.ts";
import type { RowStore, Write } from "../../../adapters/row-store/store.ts";
import { createRowTransport } from "../../../adapters/row-store/transport.ts";
import type { Locks } from "../../../src/index.ts";
import { patientLocks } from "./intercept.ts";
import { NAMES } from "./scenarios.ts";
import { listLockNames } from "./store.ts";

/** A new, empty table. */
export interface SharedTable {
  /** Opens a store, like another process. */
  open(): RowStore;
  /** Deletes a lock's row, as an operator would. */
  remove(lock: string): Promise<unknown>;
}

/** Not in the order of any index. */
const LOCKS = ["c", "a", "d", "b"];

export const namesOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `${index}`);

export const locksOnStore = (store: RowStore): Locks =>
  patientLocks(createRowTransport(store, { sharesProcess: true }, { server: "The database", advice: "Check it" }));

function changeOf(from: Row, value: string): Change {
  const expires = Date.now() + HOUR;
  const version = Math.max(from.version + 1, from.time);
  return {
    from,
    version,
    fence: version - 1,
    expires,
    lives: expires + HOUR,
    state: { "": [value, expires] },
    kind: "grant",
    messages: [],
  };
}

/** Reads each row, and returns a write that stores `${label} ${lock}` in it. */
export async function prepareWrites(store: RowStore, label: string, locks: string[] = LOCKS): Promise<Write[]> {
  const writes: Write[] = [];
  for (const lock of locks) {
    writes.push({ lock, change: changeOf(await store.read(lock, { isInspection: false }), `${label} ${lock}`) });
  }
  return writes;
}

export async function writeEach(store: RowStore, label: string, locks: string[] = LOCKS): Promise<void> {
  for (const { lock, change } of await prepareWrites(store, label, locks)) await store.write(lock, change);
}

export function readRows(store: RowStore, locks: string[]): Promise<Row[]> {
  return Promise.all(locks.map((lock) => store.read(lock, { isInspection: false })));
}

export async function readValues(store: RowStore, locks: string[] = LOCKS): Promise<(string | undefined)[]> {
  return (await readRows(store, locks)).map(({ state }) => state[""]?.[0]);
}

/** Opens a store whose table exists. */
export async function openWithTable({ open }: SharedTable): Promise<RowStore> {
  const store = open();
  await locksOnStore(store).request("creates the table", () => {});
  return store;
}

interface Interference {
  what: string;
  rows: "new" | "existing";
  interfere(store: RowStore, table: SharedTable): Promise<unknown>;
  /** The value that the row of "d" has afterwards. */
  left: string | undefined;
}

const INTERFERENCES: Interference[] = [
  { what: "inserted", rows: "new", interfere: (store) => writeEach(store, "other", ["d"]), left: "other d" },
  { what: "written", rows: "existing", interfere: (store) => writeEach(store, "other", ["d"]), left: "other d" },
  { what: "reserved", rows: "existing", interfere: (store) => store.reserve("d", "ordinary"), left: "old d" },
  { what: "deleted", rows: "existing", interfere: (_, table) => table.remove("d"), left: undefined },
];

export function testSharedWrites(createTable: () => SharedTable): void {
  test("a shared write inserts and updates each row as its own write would", async () => {
    const store = await openWithTable(createTable());

    for (const label of ["inserted", "updated"]) {
      const writes = await prepareWrites(store, label);
      for (const [index, { change }] of writes.entries()) change.version += 1000 * index;
      expect(await store.writeTogether?.(writes)).toEqual(LOCKS.map(() => "written"));

      for (const { lock, change } of writes) {
        await store.write(`twin ${lock}`, change);
        const [row, expected] = await readRows(store, [lock, `twin ${lock}`]);
        expect(row).toEqual({ ...expected, version: change.version, time: expect.any(Number) });
      }
      expect(await store.list("")).toEqual(expect.arrayContaining(LOCKS));
    }
  });

  test.each(INTERFERENCES.map((each) => [each.what, each] as const))(
    "a shared write leaves a row alone that was %s since its read, and reports exactly what it wrote",
    async (_, { rows, interfere, left }) => {
      const table = createTable();
      const store = await openWithTable(table);
      if (rows === "existing") await writeEach(store, "old");
      const writes = await prepareWrites(store, "new");
      await interfere(table.open(), table);

      const outcomes = await store.writeTogether?.(writes);

      const values = await readValues(store);
      expect(values[LOCKS.indexOf("d")]).toBe(left);
      expect(LOCKS.map((_, index) => outcomes?.[index] === "written")).toEqual(
        LOCKS.map((lock, index) => values[index] === `new ${lock}`),
      );
    },
  );

  test("a burst takes at most one commit for every two locks, and stores each lease", async () => {
    const table = createTable();
    const store = await openWithTable(table);
    const spies = [vi.spyOn(store, "write"), vi.spyOn(store as Required<RowStore>, "writeTogether" as "write")];
    const [locks, other] = [locksOnStore(store), locksOnStore(table.open())];
    const names = namesOf(100);

    for (const _rows of ["new", "existing"]) {
      const leases = await Promise.all(names.map((name) => locks.acquire(name)));
      for (const { name, fence } of leases) expect((await other.query(name)).holders).toMatchObject([{ fence }]);
      expect(await Promise.all(leases.map((lease) => lease.release()))).not.toContain(false);
    }

    expect(await listLockNames(other)).toEqual([]);
    expect(spies.flatMap((spy) => spy.mock.calls).length).toBeLessThanOrEqual(names.length);
  });

  test("similar names stay apart in a burst", async () => {
    const locks = locksOnStore(await openWithTable(createTable()));
    const tryAll = () => Promise.all(NAMES.map((name) => locks.tryAcquire(name)));

    const leases = await tryAll();

    expect(await tryAll()).toEqual(NAMES.map(() => null));
    expect(await Promise.all(leases.map((lease) => lease?.release()))).toEqual(NAMES.map(() => true));
  });

  test("when two bursts race in opposite orders, each lock has one holder", async () => {
    const table = createTable();
    const [ours, theirs] = [locksOnStore(await openWithTable(table)), locksOnStore(table.open())];
    const names = namesOf(30);

    for (const _rows of ["new", "existing"]) {
      const calls = [
        names.map((name) => ours.tryAcquire(name)),
        names.toReversed().map((name) => theirs.tryAcquire(name)),
      ];
      const leases = (await Promise.all(calls.flat())).filter((lease) => lease !== null);

      expect(leases.map(({ name }) => name).sort()).toEqual(names.toSorted());
      expect(await Promise.all(leases.map((lease) => lease.release()))).not.toContain(false);
    }
  });
}
