import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { Pool } from "pg";
import { neonConfig } from "../../../support/drivers/sql.ts";
import { serveHttp } from "../../../support/network/http.ts";
import { startMysql } from "../../../support/servers/mysql.ts";
import { respondAsNeon } from "../../../support/servers/neon.ts";
import { acceptsConnections, startPostgres } from "../../../support/servers/postgres.ts";
import { storageFolder } from "../../../support/servers/storage-folder.ts";
import { until } from "../../../support/until.ts";
import { ignore, SECRET, type Server, withLogin } from "../entries.ts";

const wrongPassword = /Check the username and password/;
const closedClient = /Close the locks before closing their client/;

const usersAt = (url: string) => ({ url: withLogin(url, "locks"), restrictedUrl: withLogin(url, "restricted") });

async function postgres(stack: AsyncDisposableStack): Promise<Server> {
  const server = await startPostgres();
  stack.defer(server.stop);
  const admin = new Pool({ connectionString: server.url });
  stack.defer(() => admin.end());
  await admin.query(`
    CREATE USER locks PASSWORD '${SECRET}';
    CREATE USER restricted PASSWORD '${SECRET}';
    GRANT CREATE ON DATABASE postgres TO locks;
    DO $$ BEGIN
      EXECUTE format('COPY (SELECT %L) TO %L', 'host all all all scram-sha-256', current_setting('hba_file'));
    END $$;
    SELECT pg_reload_conf()`);
  await until(
    async () => !(await acceptsConnections(withLogin(server.url, "locks", "wrong"))),
    "no password was required",
  );
  const advice = { wrongPassword, closedClient, missingPrivilege: /grant this role USAGE on the schema/i };
  return { ...usersAt(server.url), advice };
}

/** Neon's endpoint, which logs in to PostgreSQL with the credentials of each request. */
async function neon(stack: AsyncDisposableStack, { url, advice }: Server): Promise<Server> {
  const pools = new Map<string, Pool>();
  stack.defer(async () => void (await Promise.all([...pools.values()].map((pool) => pool.end()))));
  const http = await serveHttp(async ({ headers }, body, response) => {
    const { username, password } = new URL(`${headers["neon-connection-string"]}`);
    const connectionString = withLogin(url, username, password);
    const pool = pools.get(connectionString) ?? new Pool({ connectionString }).on("error", ignore);
    pools.set(connectionString, pool);
    const result = await respondAsNeon(pool, body);
    response.writeHead(result.status).end(await result.text());
  });
  stack.defer(http.close);

  const { fetchEndpoint, fetchFunction } = neonConfig;
  stack.defer(() => void Object.assign(neonConfig, { fetchEndpoint, fetchFunction }));
  neonConfig.fetchEndpoint = (host, port) => `http://${host}:${port}/sql`;
  neonConfig.fetchFunction = undefined;
  return { ...usersAt(`postgres://${new URL(http.url).host}/postgres`), advice, isHttp: true };
}

async function turso(stack: AsyncDisposableStack): Promise<Server> {
  const folder = storageFolder();
  stack.defer(folder.remove);
  const mock = new Worker(new URL("../../../support/servers/turso.ts", import.meta.url), {
    workerData: `${folder.path}/primary`,
    env: { TURSO_MOCK_TOKEN: SECRET },
  });
  stack.defer(async () => void (await mock.terminate()));
  const [port] = await once(mock, "message");
  const url = withLogin(`http://127.0.0.1:${port}`, "token");
  return { url, advice: { wrongPassword: /Check the token/, closedClient }, isHttp: true };
}

async function mysql(stack: AsyncDisposableStack): Promise<Server> {
  const server = await startMysql();
  stack.defer(() => server.stop());
  // Commits do not wait for the disk. On a busy one, a crowd of single attempts would run out of time in the adapter.
  await server.admin(`
    SET GLOBAL innodb_flush_log_at_trx_commit = 2;
    CREATE USER locks IDENTIFIED BY '${SECRET}', restricted IDENTIFIED BY '${SECRET}';
    GRANT ALL ON test.* TO locks;
    GRANT SELECT ON test.* TO restricted`);
  const advice = { wrongPassword, closedClient, missingPrivilege: /grant this user SELECT, INSERT/i };
  return { ...usersAt(server.url), advice };
}

export async function startSqlServers(
  stack: AsyncDisposableStack,
): Promise<Record<"postgres" | "neon" | "turso" | "mysql", Server>> {
  const direct = await postgres(stack);
  return { postgres: direct, neon: await neon(stack, direct), turso: await turso(stack), mysql: await mysql(stack) };
}
