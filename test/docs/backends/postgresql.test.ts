import { expect, onTestFinished, test } from "vitest";
import { createLocksProject, expectRefusal, expectTurns, startMain } from "../../support/docs/locks-project.ts";
import { findSample } from "../../support/docs/samples.ts";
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
