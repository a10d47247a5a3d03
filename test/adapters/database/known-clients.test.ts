// A new version of a client can gain a method by which another client is recognized.
import { PGlite } from "@electric-sql/pglite";
import { Client } from "pg";
import { DataSource } from "typeorm";
import { afterAll, expect, test } from "vitest";
import { findKnownClients } from "../../../adapters/database/clients.ts";
import { connectTurso, createLibsqlClient, createTursoCompatClient, neon } from "../../support/drivers/sql.ts";
import { Clients } from "../../support/drivers/sql-clients.ts";

// None of the clients connects before its first statement.
const POSTGRES_URL = "postgres://user:password@db.invalid/app";
const TURSO = { url: "https://db.invalid" };

const clients = new Clients();
afterAll(() => clients.close());

test.for<[client: string, open: () => object, rows: string[]]>([
  ["node:sqlite", () => clients.open("node:sqlite", ":memory:"), []],
  ["better-sqlite3", () => clients.open("better-sqlite3", ":memory:"), []],
  ["libsql", () => clients.open("libsql's Database", ":memory:"), ["libsql"]],
  ["@libsql/client on a file", () => clients.open("libSQL", ":memory:"), ["@libsql/client"]],
  ["@libsql/client over HTTP", () => createLibsqlClient(TURSO), ["@libsql/client"]],
  ["@tursodatabase/database", () => clients.open("Turso", ":memory:"), ["Turso file"]],
  ["@tursodatabase/serverless", () => connectTurso(TURSO), ["Turso remote"]],
  ["@tursodatabase/serverless/compat", () => createTursoCompatClient(TURSO), ["@libsql/client"]],
  ["postgres.js", () => clients.open("postgres.js", POSTGRES_URL), ["postgres.js or Bun.SQL"]],
  ["postgres.js 3", () => clients.open("postgres.js 3", POSTGRES_URL), ["postgres.js or Bun.SQL"]],
  ["a pg pool", () => clients.open("pg", POSTGRES_URL), ["pg pool"]],
  ["a pg client", () => new Client(POSTGRES_URL), ["pg client"]],
  ["TypeORM", () => new DataSource({ type: "postgres", url: POSTGRES_URL }), ["TypeORM"]],
  ["Neon", () => neon(POSTGRES_URL), ["Neon over HTTP"]],
  ["PGlite", () => PGlite.prototype, ["PGlite"]],
])("%s matches no row of another client", ([, open, rows]) => {
  expect(findKnownClients(open()).map(({ name }) => name)).toEqual(rows);
});
