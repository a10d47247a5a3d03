import { afterAll, test } from "vitest";
import { database } from "../../../adapters/database.ts";
import { failuresWithLargestOptions } from "../../support/largest-options.ts";
import { startMysql } from "../../support/servers/mysql.ts";
import { startPostgres } from "../../support/servers/postgres.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { connect } from "./mysql/client.ts";
import { Clients, POSTGRES, SQLITE } from "./support/open.ts";

const [postgres, mariadb] = await Promise.all([startPostgres(), startMysql()]);
const folder = storageFolder();
const clients = new Clients();
afterAll(async () => {
  await clients.close();
  await Promise.all([postgres.stop(), mariadb.stop()]);
  folder.remove();
});

test.concurrent.for(POSTGRES)("the largest options work with %s", async (kind, { expect }) => {
  const store = database(clients.open(kind, postgres.url));

  expect(await failuresWithLargestOptions(store)).toEqual([]);
});

test.concurrent.for([...SQLITE, "Turso"] as const)("the largest options work with %s", async (kind, { expect }) => {
  const store = database(clients.open(kind, `${folder.path}/${crypto.randomUUID()}`));

  expect(await failuresWithLargestOptions(store)).toEqual([]);
});

test.concurrent("the largest options work with mysql2", async ({ expect, onTestFinished }) => {
  const { transport, close } = connect(mariadb.url);
  onTestFinished(close);

  expect(await failuresWithLargestOptions(transport)).toEqual([]);
});
