import type { Client } from "../../../../../adapters/database/query.ts";
import { createSqliteDialect } from "../../../../../adapters/database/sqlite/dialect.ts";
import { Table } from "../../../../../adapters/database/table.ts";
import { createRowTransport } from "../../../../../adapters/row-store/transport.ts";
import { createLocks } from "../../../../../src/index.ts";

const NAMES = Array.from({ length: 20 }, (_, index) => `${index}`);

export const SOUND_BURST: object = { isShared: true, acquiredAgain: 0, lost: ["7"] };

/** Acquires and releases many locks, one of which is stolen in between. It needs no test runner, so Bun can run it. */
export async function runBurst(client: Client): Promise<typeof SOUND_BURST> {
  let isShared = false;
  async function query(text: string, values: string[]): Promise<unknown> {
    const rows = (await client.query(text, values)) as unknown[];
    if (text.includes("DO UPDATE") && rows.length > 0) isShared = true;
    return rows;
  }
  const open = () =>
    createRowTransport(new Table(query, createSqliteDialect()), client, { server: "SQLite", advice: "" });
  const options = { prefix: `${crypto.randomUUID()}:`, ttl: "5m", wait: "1m", commandTimeout: "30s", onEvent() {} };
  await using locks = createLocks(open(), options);
  await using thief = createLocks(open(), options);

  // Releases need no read, so they always share. After a pause, acquisitions take turns of the event loop instead.
  const earlier = await Promise.all(NAMES.map((name) => locks.acquire(`earlier ${name}`)));
  await Promise.all(earlier.map((lease) => lease.release()));

  const leases = await Promise.all(NAMES.map((name) => locks.acquire(name)));
  const again = await Promise.all(NAMES.map((name) => thief.tryAcquire(name)));
  await using _stolen = await thief.acquire("7", { steal: true });
  const released = await Promise.all(leases.map((lease) => lease.release()));

  return { isShared, acquiredAgain: again.filter(Boolean).length, lost: NAMES.filter((_, index) => !released[index]) };
}
