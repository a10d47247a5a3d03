// Runs the PostgreSQL page's setups with the real drivers, including Neon's.
import { expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../adapters/database.ts";
import { createLocks, isLockError } from "../../../src/index.ts";
import { createLocksProject, expectRefusal, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { findSample, sampleExports } from "../../support/docs/samples.ts";
import { SYNC_PATH } from "../../support/docs/walkthroughs.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { neon, neonConfig } from "../../support/drivers/sql.ts";
import { latch } from "../../support/network/fault-plan.ts";
import { respondAsNeon } from "../../support/servers/neon.ts";
import { startPostgres } from "../../support/servers/postgres.ts";

const LOCKS = findSample("locks.ts", "pgOptions", "closeLocks");

test.each([
  ["as it is", LOCKS],
  ["with polling waiters", LOCKS.replace("database(pool)", "database(pool, { wakeups: false })")],
])("locks.ts %s lets three processes take turns in an empty database, and exit", async (_, locksFile) => {
  const server = await startPostgres();
  onTestFinished(() => server.stop());

  await expectTurns(createLocksProject({ "locks.ts": locksFile }), { DATABASE_URL: server.url });
});

test("locks.ts refuses to start without a URL", () => expectRefusal(LOCKS, "DATABASE_URL"));

test("a script that only imports locks.ts exits, even while the database is down", async () => {
  const server = await startPostgres();
  await server.stop();
  const folder = createLocksProject({ "locks.ts": LOCKS, "main.ts": 'import "./locks.ts";' });

  expect(await startMain(folder, { DATABASE_URL: server.url }).succeeds()).toBe("");
});

// The Vercel function with the `locks.ts` for Neon, against an emulator of Neon's endpoint.

const ENV = { DATABASE_URL: "postgresql://user:secret@ep-shop-pooler.neon.invalid/shop?sslmode=require" };

/** Sends the driver's requests to an empty database until the test ends. */
async function emulateNeon(): Promise<void> {
  const server = await startPostgres();
  const pool = poolAt(server.url);
  onTestFinished(() => pool.end().finally(server.stop));

  const { fetchFunction } = neonConfig;
  onTestFinished(() => void Object.assign(neonConfig, { fetchFunction }));
  neonConfig.fetchFunction = (_: string, { body }: { body: string }) => respondAsNeon(pool, body);
}

function loadFunction(work: () => Promise<void>): (request: Request) => Promise<Response> {
  const background: Promise<unknown>[] = [];
  onTestFinished(async () => void (await Promise.all(background)));

  const modules = {
    "@neondatabase/serverless": { neon },
    "@vercel/functions": { waitUntil: (promise: Promise<unknown>) => background.push(promise) },
    holdfast: { createLocks, isLockError },
    "holdfast/database": { database },
    "./shop.js": { syncShop: work },
  };
  const globals = { process: { env: ENV }, console: { error() {} } };
  const imports = {
    "../lib/locks.js": sampleExports("lib/locks.ts", "neon(url)", modules, globals),
    "../lib/sync.js": sampleExports("lib/sync.ts", "handleSync", modules),
  };
  return sampleExports<{ POST: never }>("api/sync.ts", "function POST(", imports).POST;
}

test("in an empty Neon database, the Vercel function refuses a second request during the first", async () => {
  await emulateNeon();
  const { opened, open: finishWork } = latch();
  const work = vi.fn(() => opened);
  const POST = loadFunction(work);
  const post = async () => (await POST(new Request(`http://localhost${SYNC_PATH}`))).status;

  const first = post();
  await expect.poll(() => work).toHaveBeenCalled();
  const second = await post();
  finishWork();

  expect([await first, second, await post()]).toEqual([200, 409, 200]);
});
