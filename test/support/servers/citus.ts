import type { Pool } from "pg";
import { onTestFinished } from "vitest";

const CITUS_GROUPS = { coordinator: 0, worker: 1 } as const;

/**
 * Makes a PostgreSQL database look like a Citus node until the test ends. Neither Debian nor conda-forge packages Citus,
 * so this is a stand-in for the catalog table that tells its nodes apart, with the same permissions.
 */
export async function imitateCitus(admin: Pool, node: keyof typeof CITUS_GROUPS): Promise<void> {
  const alterCatalog = (sql: string) => admin.query(`SET LOCAL allow_system_table_mods = on; ${sql}`);
  const drop = "DROP TABLE IF EXISTS pg_catalog.pg_dist_local_group";
  onTestFinished(async () => void (await alterCatalog(drop)));
  await alterCatalog(`${drop};
    CREATE TABLE pg_catalog.pg_dist_local_group AS SELECT ${CITUS_GROUPS[node]} AS groupid;
    GRANT SELECT ON pg_catalog.pg_dist_local_group TO public`);
}
