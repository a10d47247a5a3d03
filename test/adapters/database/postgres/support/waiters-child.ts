// A hundred clients wait for one lock. Prints how many different fencing tokens they got.
import { database } from "../../../../../adapters/database.ts";
import { createLocks } from "../../../../../src/index.ts";
import { OPEN } from "../../../../support/drivers/sql-clients.ts";

const [url, name] = process.argv.slice(2) as [string, string];
const turns = Array.from({ length: 100 }, () =>
  createLocks(database(OPEN.pg(url)), { wait: "100s" }).request(name, ({ fence }) => fence),
);
console.log(new Set(await Promise.all(turns)).size);
process.exit();
