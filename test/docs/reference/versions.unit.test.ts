/** Compares the versions in docs/reference/versions.md with those that the tests install. */
import { expect, test } from "vitest";
import { LATEST_DATE } from "../../support/cloudflare/workerd.ts";
import { read } from "../../support/docs/markdown.ts";
import { findTable } from "../../support/docs/tables.ts";
import { SERVERS } from "../../support/install/server-versions.ts";

const PAGE = "docs/reference/versions.md";

/** The oldest and the newest version in the table. */
function versionsOf(product: string): string[] {
  const row = findTable(PAGE, "TypeScript").find(([label]) => label === product);
  if (!row) throw new Error(`${PAGE} has no row for ${product}`);
  return row.slice(1, 3);
}

/** The major and minor version of a package, from the lock file of a folder, which need not be installed. */
function locked(folder: string, name: string): string {
  const { version } = JSON.parse(read(`${folder}/package-lock.json`)).packages[`node_modules/${name}`];
  return version.split(".", 2).join(".");
}

const DATABASE = "test/adapters/database";
const MONGODB = "test/adapters/mongodb";

test.each([
  ["ioredis", locked("test/extras", "ioredis5"), locked(".", "ioredis")],
  ["postgres.js", locked(DATABASE, "postgres3"), locked(".", "postgres")],
  ["Kysely", locked(DATABASE, "kysely27"), locked(DATABASE, "kysely")],
])("the table has the oldest and the newest %s that the tests use", (row, oldest, newest) => {
  expect(versionsOf(row)).toEqual([oldest, newest]);
});

test("the table's oldest MongoDB driver is the major version that Mongoose brings", () => {
  const [major] = locked(MONGODB, "mongoose/node_modules/mongodb").split(".");
  expect(versionsOf("MongoDB driver")[0]).toBe(major);
});

test("the table has the oldest and the newest TypeScript that the tests use", () => {
  expect(versionsOf("TypeScript")).toEqual([locked("test/package/npm", "typescript"), locked(".", "typescript")]);
});

test.each(Object.entries(SERVERS))("the table has the oldest %s that the tests use", (row, [version]) => {
  expect(versionsOf(row)[0]).toBe(version);
});

test("the table has the newest PostgreSQL that the tests use", () => {
  expect(versionsOf("PostgreSQL")[1]).toBe(SERVERS.PostgreSQL.at(-1));
});

test.each([
  ["node-redis", "redis", "."],
  ["@upstash/redis", "@upstash/redis", "."],
  ["pg", "pg", "."],
  ["Neon", "@neondatabase/serverless", DATABASE],
  ["mysql2", "mysql2", DATABASE],
  ["MongoDB driver", "mongodb", MONGODB],
  ["Mongoose", "mongoose", MONGODB],
  ["Valkey GLIDE", "@valkey/valkey-glide", "test/extras"],
  ["better-sqlite3", "better-sqlite3", DATABASE],
  ["libsql", "libsql", DATABASE],
  ["@libsql/client", "@libsql/client", DATABASE],
  ["@tursodatabase/database", "@tursodatabase/database", DATABASE],
  ["@tursodatabase/serverless", "@tursodatabase/serverless", DATABASE],
])("the table has the newest %s that the tests use", (row, name, folder) => {
  expect(versionsOf(row)[1]?.split(".", 2).join(".")).toBe(locked(folder, name));
});

test("the tests use the same workerd as Wrangler, and its latest compatibility date", () => {
  const workerd = locked(".", "workerd");
  expect(workerd).toBe(locked("test/docs", "workerd"));
  expect(workerd).toBe(`1.${LATEST_DATE.replaceAll("-", "")}`);
});
