// What the stores on a server must do, which also share their reads.
import { expect, onTestFinished, test } from "vitest";
import { singleFlight } from "../../../src/single-flight.ts";
import { startTcpProxy } from "../network/tcp-proxy.ts";
import { locksOnStore, namesOf, openWithTable, readRows, type SharedTable, writeEach } from "./shared-writes.ts";
import { type Connection, listLockNames, locksIn, locksOver, type Store } from "./store.ts";

export function testSharedReads(createTable: () => SharedTable): void {
  test("a shared read returns each row in the order of its keys, with the server's time", async () => {
    const store = await openWithTable(createTable());
    const locks = namesOf(14).toReversed();
    const existing = locks.filter((_, index) => index % 3);
    await writeEach(store, "value", existing);
    await store.reserve("2", "ordinary");
    const alone = await readRows(store, locks);

    const rows = await store.readTogether?.(locks);

    expect(rows).toEqual(alone.map((row) => ({ ...row, time: expect.any(Number) })));
    expect(rows?.[0]?.time).toBeGreaterThanOrEqual(alone[0]?.time as number);
  });

  test("a burst is served its single-flight results, although together they exceed 16 MiB", async () => {
    const locks = locksOnStore(await openWithTable(createTable()));
    const names = namesOf(12);
    const call = (name: string, value: string) => singleFlight(locks, name, { keep: "10m" }, () => value);
    for (const name of names) await call(name, name.padEnd(2_000_000));

    const results = await Promise.all(names.map((name) => call(name, "computed again")));

    expect(results.map((result) => [result.trim(), result.length])).toEqual(names.map((name) => [name, 2_000_000]));
  });
}

interface LostResponse {
  /** Must use a single connection, so that the next response is that of the write. */
  connect(url: string): Connection;
  isSharedWrite(request: string): boolean;
}

export function testLostResponse(store: Store, { connect, isSharedWrite }: LostResponse): void {
  test("if the response to a shared write is lost, its acquisitions and releases still succeed", async () => {
    const { url, port } = store.server();
    let state: "armed" | "waiting" | "lost" = "lost";
    const proxy = await startTcpProxy(port, "127.0.0.1", (bytes, direction) => {
      if (state === "armed" && direction === "requests" && isSharedWrite(bytes.toString("latin1"))) {
        state = "waiting";
        proxy.blackhole(true, "replies");
      } else if (state === "waiting" && direction === "replies") {
        state = "lost";
        proxy.cut();
        proxy.blackhole(false, "replies");
      }
    });
    onTestFinished(() => proxy.close());
    const options = { prefix: `${crypto.randomUUID()}:`, ttl: "5m", wait: "1m" };
    const locks = locksOver(connect(url.replace(`:${port}`, `:${proxy.port}`)), options);
    const other = await locksIn(store, options);
    await locks.request("creates the table", () => {});

    state = "armed";
    const leases = await Promise.all(namesOf(10).map((name) => locks.acquire(name)));
    expect(state).toBe("lost");
    for (const { name, fence } of leases) expect((await other.query(name)).holders).toMatchObject([{ fence }]);

    state = "armed";
    expect(await Promise.all(leases.map((lease) => lease.release()))).not.toContain(false);
    expect(state).toBe("lost");
    expect(await listLockNames(other)).toEqual([]);
  });
}
