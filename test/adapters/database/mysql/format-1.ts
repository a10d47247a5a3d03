import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { MysqlServer } from "../../../support/servers/mysql.ts";
import { expectRecordedAdditions } from "../../../support/stores/additions.ts";
import { expectRecorded, expectRecordedReceipt } from "../../../support/stores/format.ts";
import type { Store } from "../../../support/stores/store.ts";
import { setUp } from "./setup.ts";

export function readsFormat1({ server }: Store<MysqlServer>): void {
  test.each([1, 2, 3, 4, 5, 6, 7])("the rows of format 1 keep their meaning: recording %i", async (recording) => {
    const sample = new URL(`../../../protocol/compat/released/mysql-${recording}.json`, import.meta.url);
    const { table, schema, time, rows, leases, release, additions } = JSON.parse(readFileSync(sample, "utf8"));
    const { locks, pool, transport } = setUp(server(), { table, session: `SET timestamp = ${time + 1}` });
    expect(transport.schema).toBe(schema);
    await pool.query(`DROP TABLE IF EXISTS ${table}`);
    await pool.query(schema);
    for (const row of rows)
      await pool.query(`INSERT INTO ${table} SET ?`, [{ ...row, id: Buffer.from(row.id, "hex") }]);
    if (recording >= 4) await expectRecordedAdditions(locks, additions);
    await expectRecorded(locks, leases.held);
    if (recording >= 3) await expectRecordedReceipt(transport, release);
  });
}
