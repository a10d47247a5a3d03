// The manual's samples are compiled with the newest clients, and this does the same with the oldest.
import { join } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { requireOldest } from "../../support/drivers/oldest.ts";

/** pg is left out, because it has no types of its own. */
const PROGRAM = `
import Redis, { Cluster } from "ioredis";
import { MongoClient } from "mongodb";
import { createConnection } from "mongoose";
import { createPool } from "mysql2/promise";
import { mysql2Options } from "../../../adapters/database.ts";
import { clientOptions } from "../../../adapters/ioredis.ts";
import { mongoClientOptions } from "../../../adapters/mongodb.ts";

declare const url: string;
new Redis(url, clientOptions).duplicate(clientOptions);
new Redis(url, { ...clientOptions, lazyConnect: true });
new Cluster([], { redisOptions: clientOptions });
createPool({ ...mysql2Options, uri: url });
new MongoClient(url, mongoClientOptions);
createConnection(url, { ...mongoClientOptions, dbName: "app" });
`;

const COMPILER_OPTIONS: ts.CompilerOptions = {
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
  module: ts.ModuleKind.Preserve,
  target: ts.ScriptTarget.ES2022,
  types: ["node"],
};

test("the client options compile with the types of the oldest clients", () => {
  // This throws if one is missing, where the compiler would fall back to the newest.
  for (const name of ["ioredis", "mongodb", "mongoose", "mysql2"]) requireOldest(name);

  const path = join(import.meta.dirname, "program.ts");
  const host = ts.createCompilerHost(COMPILER_OPTIONS);
  host.readFile = (file) => (file === path ? PROGRAM : ts.sys.readFile(file));
  const program = ts.createProgram([path], COMPILER_OPTIONS, host);

  const diagnostics = program.getSemanticDiagnostics(program.getSourceFile(path));
  expect(diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"))).toEqual([]);
}, 60_000);
