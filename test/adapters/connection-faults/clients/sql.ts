import { database, mysql2Options, pgOptions } from "../../../../adapters/database.ts";
import { type Client, type Connection, endpointOf, ignore, STAYS_ON_SILENT_CONNECTION } from "../entries.ts";

type Entry = Client<"postgres" | "neon" | "turso" | "mysql">;

const drivers = () => import("../../../support/drivers/sql.ts");

const overPool = (pool: { end(): unknown }): Connection => ({ transport: database(pool), close: () => pool.end() });

const overTurso = (client: { close(): unknown }): Connection => ({
  transport: database(client),
  close: () => client.close(),
});

function tursoAt(address: string): { url: string; authToken: string } {
  const { url, token } = endpointOf(address);
  return { url, authToken: token };
}

const TURSO = { server: "turso", exempt: { missingPrivilege: "The mock server has no permissions." } } as const;

export const SQL_CLIENTS: Entry[] = [
  {
    name: "pg",
    server: "postgres",
    needs: { silent: ["pgOptions"] },
    async open({ url, poolSize, responseTimeout, connectTimeout, isScaled }) {
      const { Pool } = await import("pg");
      const timeouts = isScaled && { connectionTimeoutMillis: connectTimeout, query_timeout: responseTimeout };
      return overPool(new Pool({ ...pgOptions, ...timeouts, connectionString: url, max: poolSize }));
    },
  },
  {
    name: "postgres.js 4",
    server: "postgres",
    needs: { silent: ["max: 2", "query_timeout: 10"] },
    async open({ url, poolSize, responseTimeout, connectTimeout }) {
      const { default: postgres } = await import("postgres");
      const timeouts = { connect_timeout: connectTimeout / 1000, query_timeout: responseTimeout / 1000 };
      return overPool(
        postgres(url, {
          ...(poolSize && { max: poolSize }),
          ...timeouts,
          backoff: 0.5,
          max_lifetime: 60,
          onnotice: ignore,
        }),
      );
    },
  },
  {
    name: "postgres.js 3",
    server: "postgres",
    isLongOnly: true,
    needs: { reset: ["max: 2"] },
    // A connection that drops while a write is scheduled never schedules another, so repeated drops use up the pool.
    limits: { ...STAYS_ON_SILENT_CONNECTION, callBesideDrop: /^The client did not recover/ },
    exempt: { resetDefaultPool: "Each dead connection adds a reconnect delay, so the result depends on timing." },
    async open({ url, poolSize, connectTimeout }) {
      const { postgres3 } = await drivers();
      const options = { ...(poolSize && { max: poolSize }), connect_timeout: connectTimeout / 1000, onnotice: ignore };
      const sql = postgres3(url, { ...options, backoff: () => 0.5, max_lifetime: 60 });
      // Without a timeout, `end` can wait forever for a connection that has dropped.
      return { transport: database(sql), close: () => sql.end({ timeout: 0 }) };
    },
  },
  {
    name: "Neon over HTTP",
    server: "neon",
    fixedTimeout: 10_000,
    exempt: { closedClient: "It has nothing to close." },
    open: async ({ url }) => ({ transport: database((await drivers()).neon(url)), close: ignore }),
  },
  {
    name: "@libsql/client",
    ...TURSO,
    needs: { silent: ["fetch: (request) => fetch(request, { signal: AbortSignal.timeout(5000) })"] },
    async open({ url, connectTimeout }) {
      const timed = (request: Request) => fetch(request, { signal: AbortSignal.timeout(connectTimeout) });
      return overTurso((await drivers()).createLibsqlClient({ ...tursoAt(url), fetch: timed }));
    },
  },
  {
    name: "@tursodatabase/serverless",
    ...TURSO,
    needs: { silent: ["defaultQueryTimeout: 5000"] },
    open: async ({ url, connectTimeout }) =>
      overTurso((await drivers()).connectTurso({ ...tursoAt(url), defaultQueryTimeout: connectTimeout })),
  },
  {
    name: "@tursodatabase/serverless/compat",
    ...TURSO,
    limits: STAYS_ON_SILENT_CONNECTION,
    open: async ({ url }) => overTurso((await drivers()).createTursoCompatClient(tursoAt(url))),
  },
  mysql2("mysql2"),
  // Unlike the others, it recovers from silent connections with any pool.
  mysql2("mysql2 with a pool of ten", 10),
];

function mysql2(name: string, connectionLimit?: number): (typeof SQL_CLIENTS)[number] {
  return {
    name,
    row: "mysql2",
    server: "mysql",
    fixedTimeout: 10_000,
    async open({ url, poolSize }) {
      const { createPool } = await import("../../../support/drivers/mysql.ts");
      return overPool(createPool({ ...mysql2Options, uri: url, connectionLimit: connectionLimit ?? poolSize }));
    },
  };
}
