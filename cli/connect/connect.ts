import type { Connection } from "./connection.ts";
import type { Server } from "./servers.ts";

export async function connect(server: Server, timeout: number): Promise<Connection> {
  const connection = await connectByKind(server, timeout);
  // This process acquires a single lock, so there is no local waiter to hand it off to.
  return { ...connection, transport: { ...connection.transport, sharesProcess: false } };
}

/** Loads only the client that this server needs. */
async function connectByKind(server: Server, timeout: number): Promise<Connection> {
  if (server.kind === "postgres") return (await import("./postgres.ts")).connectPostgres(server, timeout);
  if (server.kind === "mysql") return (await import("./mysql.ts")).connectMysql(server, timeout);
  if (server.kind === "mongodb") return (await import("./mongodb.ts")).connectMongo(server, timeout);
  return server.kind === "tcp"
    ? (await import("./tcp.ts")).connectTcp(server, timeout)
    : (await import("./rest.ts")).connectRest(server, timeout);
}
