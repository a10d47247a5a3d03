/** Runs the two deploys of docs/migrating/index.md alongside the original code, which takes a PostgreSQL advisory lock. */
import { setTimeout as sleep } from "node:timers/promises";
import { Pool } from "pg";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { database, pgOptions } from "../../../../adapters/database.ts";
import { createLocks, type Locks, type LocksOptions } from "../../../../src/index.ts";
import { AsyncFunction } from "../../../support/docs/samples.ts";
import { poolAt } from "../../../support/drivers/postgres.ts";
import { type PostgresServer, startPostgres } from "../../../support/servers/postgres.ts";
import { COMPATIBLE_DEPLOYS, codeOf, type Deploy } from "./deploys.ts";

type Work = () => Promise<unknown>;

interface Instance {
  locks: Locks;
  run(work: Work): Promise<void>;
}

const APP_POOL_SIZE = 3;

let server: PostgresServer;
let observer: Pool;
beforeAll(async () => {
  server = await startPostgres();
  observer = poolAt(server.url);
});
afterAll(async () => {
  await observer.end();
  await server.stop();
});

/** Each caller keeps a connection of the pool while it waits and while it works. */
async function withAdvisoryLock(pool: Pool, name: string, work: Work): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query("SELECT pg_advisory_lock(hashtext($1))", [name]);
    await work();
  } finally {
    await client.query("SELECT pg_advisory_unlock_all()");
    client.release();
  }
}

function startInstance(deploy: Deploy, defaults: LocksOptions = {}): Instance {
  const appPool = poolAt(server.url, APP_POOL_SIZE);
  const lockPool = new Pool({ ...pgOptions, connectionString: server.url });
  const locks = createLocks(database(lockPool), defaults);
  onTestFinished(async () => {
    await locks.close();
    await Promise.all([appPool.end(), lockPool.end()]);
  });

  const handler = new AsyncFunction("locks", "withOldLock", "sendReport", codeOf(deploy, "pg_advisory_lock"));
  const withOldLock = (name: string, work: Work) => withAdvisoryLock(appPool, name, work);
  return { locks, run: (work) => handler(locks, withOldLock, work) };
}

/** Starts work that lasts until the returned function is called. */
async function startHolding(instance: Instance): Promise<() => Promise<void>> {
  let finish: (() => void) | undefined;
  const running = instance.run(
    () =>
      new Promise<void>((resolve) => {
        finish = resolve;
      }),
  );
  await expect.poll(() => finish).toBeDefined();

  return () => {
    finish?.();
    return running;
  };
}

async function countAdvisoryWaiters(): Promise<number | null> {
  return (await observer.query("SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")).rowCount;
}

test.each(COMPATIBLE_DEPLOYS)("instances with %s and with %s take turns", async (first, second) => {
  const instances = [first, second, first, second].map((deploy) => startInstance(deploy));
  const callers = instances.flatMap((instance) => Array<Instance>(2 * APP_POOL_SIZE).fill(instance));
  const steps: string[] = [];
  async function work(): Promise<void> {
    steps.push("start");
    await sleep(20);
    steps.push("end");
  }

  await Promise.all(callers.map((instance) => instance.run(work)));

  expect(steps).toEqual(callers.flatMap(() => ["start", "end"]));
});

test("an instance with only the new lock runs while the original code holds the old one", async () => {
  const finish = await startHolding(startInstance("the old lock"));
  const work = vi.fn();

  await startInstance("the new lock").run(work);

  expect(work).toHaveBeenCalledOnce();
  await finish();
});

test("a caller that loses its lease while it waits for the old lock does not work", async () => {
  const finish = await startHolding(startInstance("the old lock"));
  const { locks, run } = startInstance("both locks");
  const work = vi.fn();
  const waiting = run(work).catch((error: unknown) => error);
  await expect.poll(countAdvisoryWaiters).toBe(1);

  await locks.close();
  await finish();

  expect(await waiting).toBeInstanceOf(Error);
  expect(work).not.toHaveBeenCalled();
});

test("a caller keeps its lease while it waits for the old lock for longer than the TTL", async () => {
  const finish = await startHolding(startInstance("the old lock"));
  const onEvent = vi.fn();
  const work = vi.fn();
  const { run } = startInstance("both locks", { ttl: "3s", onEvent });
  const waiting = Promise.all(Array.from({ length: 2 * APP_POOL_SIZE }, () => run(work)));

  await expect.poll(() => onEvent.mock.calls.filter(([{ type }]) => type === "renewed").length).toBeGreaterThan(2);
  await finish();
  await waiting;

  expect(work).toHaveBeenCalledTimes(2 * APP_POOL_SIZE);
});

test("on a pool that the old lock's waiters have filled, holdfast cannot acquire a free lock", async () => {
  const finish = await startHolding(startInstance("the old lock"));
  const sharedPool = poolAt(server.url, 1);
  const locks = createLocks(database(sharedPool, { wakeups: false }));
  onTestFinished(() => locks.close().then(() => sharedPool.end()));
  const waiting = withAdvisoryLock(sharedPool, "report", async () => {});

  const acquiring = locks.acquire("other", { wait: "1s" });

  await expect(acquiring).rejects.toMatchObject({ code: "BACKEND" });
  await finish();
  await waiting;
});

test("a caller that takes the old lock first blocks one that follows the page, and times out", async () => {
  const { locks, run } = startInstance("both locks");
  let waiting: Promise<void> | undefined;

  const inReverseOrder = withAdvisoryLock(observer, "report", async () => {
    waiting = run(async () => {});
    await expect.poll(countAdvisoryWaiters).toBe(1);
    await locks.acquire("report", { wait: 0 });
  });

  await expect(inReverseOrder).rejects.toMatchObject({ code: "TIMEOUT" });
  await waiting;
});
