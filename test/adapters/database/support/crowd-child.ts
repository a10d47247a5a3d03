// Many callers increment a number in a file, under one lock. Prints what failed, and exits without closing the locks.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { database } from "../../../../adapters/database.ts";
import { createLocks } from "../../../../src/index.ts";
import { close, type Kind, OPEN } from "../../../support/drivers/sql-clients.ts";

const [kind, address, counter, callers, turns] = process.argv.slice(2) as [Kind, string, string, string, string];
const client = OPEN[kind](address);
const locks = createLocks(database(client), {
  wait: "100s",
  commandTimeout: "1m",
  // A failure that is retried, such as "database is locked", is normal under contention.
  onEvent: ({ error, retrying }) => error && !retrying && console.log(error.message),
});

async function call(): Promise<void> {
  for (let turn = 0; turn < Number(turns); turn++)
    await locks.request("counter", async (lease) => {
      const count = Number(readFileSync(counter, "utf8"));
      await lease.extend("1m");
      writeFileSync(counter, `${count + 1}`);
    });
}

console.log("ready");
await once(process.stdin.resume(), "end");
await Promise.all(Array.from({ length: Number(callers) }, call));
await close(client);
// Fires only if something else keeps the process alive, such as a subscription, which lingers for 30 s.
setTimeout(() => console.log("still running"), 20_000).unref();
