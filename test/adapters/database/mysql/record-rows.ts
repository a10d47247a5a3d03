// Prints the rows that this version writes, for test/protocol/compat/released/mysql-N.json.

import { database } from "../../../../adapters/database.ts";
import { createPool } from "../../../support/drivers/mysql.ts";
import { startMysql } from "../../../support/servers/mysql.ts";
import { storeSampleLocks } from "../../../support/stores/record.ts";
import { storeAdditions } from "../../../support/stores/record-additions.ts";

/** The server's clock stays at this second, so that a test can read the rows before they expire. */
const time = Date.UTC(2030, 0) / 1000;
const table = "recorded";

const server = await startMysql();
const pool = createPool(server.url);
pool.pool.on("connection", (connection) => connection.query(`SET timestamp = ${time}`));
const transport = database(pool, { table });
const { locks, held, release } = await storeSampleLocks(transport);
const additions = await storeAdditions(locks);

const stored = await server.admin<{ id: Buffer; name: Buffer; state: Buffer }>(`SELECT * FROM ${table} ORDER BY name`);
const rows = stored.map((row) => ({ ...row, id: row.id.toString("hex"), name: `${row.name}`, state: `${row.state}` }));
const recorded = { table, schema: transport.schema, time, rows, leases: { held: held.handOver() }, release, additions };
console.log(JSON.stringify(recorded, null, 2));
await locks.close();
await pool.end();
await server.stop();
