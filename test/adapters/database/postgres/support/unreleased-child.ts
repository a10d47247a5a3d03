// A script that ends without releasing its lease or ending its pool.
import { Pool } from "pg";
import { database, pgOptions } from "../../../../../adapters/database.ts";
import { createLocks } from "../../../../../src/index.ts";

const pool = new Pool({ ...pgOptions, connectionString: process.argv[2] });
await createLocks(database(pool)).acquire("unreleased");
console.log("done");
