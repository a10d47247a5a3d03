import { inspect } from "node:util";
import { expect, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";
import { expectBackendError } from "../../support/outcome.ts";

const db = { command: async () => ({}), collection() {} };

test.each([
  ["nothing", undefined],
  ["a URL", "mongodb://user:secret@localhost/app"],
  ["Prisma", { $runCommandRaw() {} }],
])("mongodb() refuses %s, and says which clients it accepts", (_, client) => {
  expect(() => mongodb(client as never)).toThrow(
    /^(?!.*secret).*own client.*\.db\("app"\).*mongoose\.createConnection/,
  );
});

test("database() sends the user of a MongoDB client to mongodb()", () => {
  expect(() => database(db)).toThrow(/holdfast\/mongodb/);
});

test.each(["transaction", "guard"])("%s() is refused with advice to check the fencing token", (method) => {
  expect(() => Object(mongodb(db))[method]()).toThrow(/lease\.fence/);
});

test("notifications are refused, with the backends that have them", () => {
  expect(() => mongodb(db, { wakeups: true } as never)).toThrow(/Redis or PostgreSQL/);
  expect(mongodb(db, { wakeups: false }).wakeups).toBeUndefined();
});

test.each([{ table: "locks" }, ...["", "a$b", "system.locks", 1].map((collection) => ({ collection }))])(
  "the options %o are refused",
  (options) => expect(() => mongodb(db, options as never)).toThrow(/\bcollection\b/),
);

/** Locks on a server that fails every command. The errors of other services are modeled on public reports. */
function failingWith(code: number, message: string): Locks {
  const error = Object.assign(new Error(message), { name: "MongoServerError", code });
  // On the real clock, a failed call would keep retrying its cleanup during later test files.
  return createLocks(mongodb({ command: () => Promise.reject(error) }), { clock: virtualClock() });
}

test.each([
  [8000, "user is not allowed to do action [find] on [app.holdfast_locks]", /readWrite/],
  [8000, '(Unauthorized) not authorized on app to execute command { state: "secret" }', /readWrite/],
  [40324, "Unrecognized pipeline stage name: '$facet'", /MongoDB 6/],
  [304, "Aggregation stage not supported: '$facet'", /MongoDB 6/],
  [115, "$facet is not supported", /MongoDB 6/],
  [238, "`aggregate` stage $facet is not implemented yet", /MongoDB 6/],
])("error %i (%s) ends the wait with advice", async (code, message, advice) => {
  const error = await expectBackendError(
    failingWith(code, message).acquire("a", { wait: "1h" }),
    /\$facet|not a/,
    advice,
  );
  expect(inspect(error, { depth: 9 })).not.toMatch(/secret|majority/);
});

test("a database name in another case ends the wait with advice", async () => {
  const locks = failingWith(13297, "db already exists with different case");

  await expectBackendError(locks.acquire("a", { wait: "2s" }), /different case/, /database name/);
});

test.each([
  [8000, "the proxy is restarting"],
  [304, "shard has been marked stale"],
])("error %i (%s) counts as an outage", async (code, message) => {
  await expectBackendError(
    failingWith(code, message).acquire("a", { maxAttempts: 1 }),
    new RegExp(message),
    /majority/,
  );
});
