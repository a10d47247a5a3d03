import { expect } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import type { MongoClient } from "../../support/drivers/mongodb.ts";
import { listLockNames, locksOver } from "../../support/stores/store.ts";

interface Command {
  readConcern?: { afterClusterTime?: unknown };
}

/**
 * Checks that a holder keeps its lock on a replica set whose majority snapshot is older than the grant, as on a new
 * primary up to MongoDB 8.0. To work on any version, it pins each read that does not ask for a later snapshot.
 */
export async function expectOwnWrites(client: MongoClient): Promise<void> {
  const db = client.db();
  const insert = { insert: "other", documents: [{}], writeConcern: { w: "majority" } };
  let snapshot: { greaterThanOrEqual(other: unknown): boolean } | undefined;
  function command(command: Command, options?: object): Promise<unknown> {
    const after = command.readConcern?.afterClusterTime;
    const isStale = snapshot && command.readConcern && (!after || snapshot.greaterThanOrEqual(after));
    const readConcern = { level: "snapshot", atClusterTime: snapshot };
    return db.command(isStale ? { ...command, readConcern } : command, options);
  }
  const open = () => mongodb({ command }, { collection: "own_writes" });
  const locks = locksOver({ transport: open(), close: () => client.close() }, { ttl: "2m" });
  await locks.request("creates the collection", () => {});
  const before = await db.command(insert, { raw: false });

  const lease = await locks.acquire("job");
  snapshot = before.operationTime;
  expect(await lease.verify()).toBe(true);
  expect(await listLockNames(locks)).toEqual(["job"]);
  // The limit that the manual states, which also shows that the snapshot is old.
  const other = locksOver({ transport: open(), close: async () => {} });
  expect((await other.query("job")).held).toBe(false);
  await lease.extend();
  await lease.release();
  snapshot = undefined;
  expect((await other.query("job")).held).toBe(false);
}
