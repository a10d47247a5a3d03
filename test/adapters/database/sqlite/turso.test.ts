import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { createClient } from "@libsql/client";
import { Database as CompatDatabase } from "@tursodatabase/database/compat";
import { connect } from "@tursodatabase/serverless";
import { createClient as createCompatClient } from "@tursodatabase/serverless/compat";
import Libsql from "libsql";
import AsyncLibsql from "libsql/promise";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { adaptClient } from "../../../../adapters/database/clients.ts";
import { database } from "../../../../adapters/database.ts";
import { conformance } from "../../../../src/conformance/index.ts";
import { OPEN } from "../../../support/drivers/sql-clients.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { storageFolder } from "../../../support/servers/storage-folder.ts";
import { patientLocks } from "../../../support/stores/intercept.ts";
import { testDatabaseConformance } from "../support/conformance.ts";
import { runBurst, SOUND_BURST } from "./support/burst.ts";
import { TABLE_WITHOUT_CHECK } from "./support/declared-table.ts";

const folder = storageFolder();
const server = new Worker(new URL("../../../support/servers/turso.ts", import.meta.url), {
  workerData: `${folder.path}/primary`,
});
const url = `http://127.0.0.1:${await once(server, "message")}`;
afterAll(() => server.terminate().finally(folder.remove));

const newFile = () => `${folder.path}/${crypto.randomUUID()}`;

function locksOver(client: { close(): unknown }) {
  onTestFinished(async () => void (await client.close()));
  return patientLocks(database(client));
}

const REMOTE = {
  "@tursodatabase/serverless": () => connect({ url }),
  "@tursodatabase/serverless/compat": () => createCompatClient({ url }),
  "@libsql/client over HTTP": () => createClient({ url, fetch: (request: Request) => fetch(request) }),
};
const REPLICAS = {
  "an embedded replica of @libsql/client": (options?: object) =>
    createClient({ url: `file:${newFile()}`, syncUrl: url, ...options }),
  "an embedded replica of libsql": (options?: object) => new Libsql(newFile(), { syncUrl: url, ...options }),
};

testDatabaseConformance("Turso", () => `${folder.path}/conformance`, { suite: conformance });

test.each(Object.entries({ ...REMOTE, ...REPLICAS }))("%s sees what other instances do", async (name, open) => {
  const [one, two] = [locksOver(open()), locksOver(open())];
  const first = await one.acquire(name);
  expect(await two.tryAcquire(name)).toBeNull();
  await first.release();
  const second = await two.acquire(name, { wait: 0 });
  await one.acquire(name, { steal: true });
  expect(await second.verify()).toBe(false);
});

test.each(Object.entries(REPLICAS))("%s shares the writes of a burst", async (_, open) => {
  const client = open();
  onTestFinished(() => void client.close());

  expect(await runBurst(adaptClient(client))).toEqual(SOUND_BURST);
});

test.each(Object.entries(REMOTE))("%s never repeats a request, which Next.js would cache", async (_, open) => {
  const lease = await locksOver(open()).acquire(crypto.randomUUID());
  const bodies: string[] = [];
  const { fetch } = globalThis;
  const spy = vi.spyOn(globalThis, "fetch").mockImplementation(async (input, init) => {
    const request = new Request(input, init);
    bodies.push(await request.clone().text());
    return fetch(request);
  });
  onTestFinished(() => spy.mockRestore());
  await lease.verify();
  await lease.verify();
  expect(new Set(bodies.filter((body) => body.includes("holdfast_locks"))).size).toBe(2);
});

describe.each(Object.entries(REMOTE))("%s", (_, open) => {
  function intercept() {
    const spy = vi.spyOn(globalThis, "fetch");
    onTestFinished(() => spy.mockRestore());
    return spy;
  }

  test.each([
    [404, { error: "no such stream" }],
    [410, {}],
    [400, { message: "The stream has expired due to inactivity", code: "STREAM_EXPIRED" }],
    [500, { message: "an error in unknown words" }],
  ])("acquires a lock in one attempt after HTTP %i for an idle stream", async (status, body) => {
    const locks = locksOver(open());
    await locks.request(crypto.randomUUID(), () => {});
    intercept().mockResolvedValueOnce(Response.json(body, { status }));
    expect(await locks.request(crypto.randomUUID(), { ifAvailable: true }, (lease) => lease?.held)).toBe(true);
  });

  test("acquires a lock in one attempt if the response to its write is lost", async () => {
    const locks = locksOver(open());
    await locks.request(crypto.randomUUID(), () => {});
    const { fetch } = globalThis;
    let lost = 0;
    intercept().mockImplementation(async (input, init) => {
      const request = new Request(input, init);
      const isWrite = /"sql":"(INSERT|UPDATE)/.test(await request.clone().text());
      const response = await fetch(request);
      if (!isWrite || lost) return response;
      lost++;
      await response.text();
      throw new TypeError("fetch failed");
    });
    expect(await locks.request(crypto.randomUUID(), { ifAvailable: true }, (lease) => lease?.verify())).toBe(true);
    expect(lost).toBe(1);
  });

  test("keeps waiting while a gateway sends error pages", async () => {
    const spy = intercept();
    for (const status of [404, 404, 502, 502]) {
      const page = new Response("<html>", { status, headers: { "content-type": "text/html" } });
      // @libsql/client 0.17 uses node-fetch, whose body lacks the `cancel` method that it calls.
      spy.mockResolvedValueOnce(Object.defineProperty(page, "body", { value: {} }));
    }
    expect(await locksOver(open()).request(crypto.randomUUID(), (lease) => lease.held)).toBe(true);
  });
});

test.each(Object.entries(REPLICAS))("%s is rejected in offline mode", async (_, open) => {
  await expectBackendError(locksOver(open({ offline: true })).acquire("a"), /offline mode/, /libsql:\/\//);
});

test("the synchronous flavor of @tursodatabase/database works, and the asynchronous one of libsql gets advice", async () => {
  expect(await locksOver(new CompatDatabase(":memory:")).request("a", (lease) => lease.verify())).toBe(true);
  await expectBackendError(
    locksOver(new AsyncLibsql(":memory:", {})).acquire("a"),
    /asynchronously/,
    /@libsql\/client/,
  );
});

describe("@tursodatabase/database", () => {
  test("does not join the application's transaction, and guards a batch", async () => {
    const db = OPEN.Turso(":memory:");
    await db.connect();
    const locks = locksOver(db);
    const write = (guard: string) => db.batch([guard, "CREATE TABLE IF NOT EXISTS notes (id)"], "write");
    const stale = await locks.request("a", (lease) => database(db).guard(lease));
    await write(stale);
    await locks.request("a", () => {});
    await expect(write(stale)).rejects.toThrow(/CHECK constraint/);
    await db.transactionAsync(async (tx) => expect(() => database(tx)).toThrow("not accept a transaction"))();
    await db.exec("BEGIN");
    await expectBackendError(locks.acquire("a"), /a transaction is open/, /a connection of their own/);
  });

  test("rejects a stale holder even if the table lacks its CHECK", async () => {
    const db = OPEN.Turso(":memory:");
    await db.connect();
    await db.exec(TABLE_WITHOUT_CHECK);
    const locks = locksOver(db);
    const readGuard = () => locks.request("a", (lease) => database(db).guard(lease));
    const stale = await readGuard();

    await db.batch([await readGuard()], "write");

    await expect(db.batch([stale], "write")).rejects.toThrow("UNIQUE constraint failed");
  });
});
