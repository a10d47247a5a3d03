// Runs a burst on each of Bun's SQLite clients, and prints a report as JSON.
import { createRequire } from "node:module";
import { adaptClient } from "../../../../../adapters/database/clients.ts";
import { runBurst } from "./burst.ts";

declare const Bun: { SQL: new (url: string) => object };
const { Database } = createRequire(import.meta.url)("bun:sqlite");

const reports = [];
for (const client of [new Bun.SQL("sqlite://:memory:"), new Database(":memory:")]) {
  reports.push(await runBurst(adaptClient(client)));
}
console.log(JSON.stringify(reports));
