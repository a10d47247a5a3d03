import { usageError } from "../exits.ts";
import { databaseKind, PERCENT_ENCODE_HINT, type Server } from "./servers.ts";
import { checkSource, optionSource, type ServerFlags, type Source } from "./sources.ts";

/** Drivers accept multiple hosts, and credentials without a host, but `URL` parses neither. */
const ADDRESS = /^([\w+]+:\/\/)([^/?#]*@)?([^/?#@]*)(\/[^?#@=]*)?(\?[^#]*)?$/;
const HOST = /^(\[[^\]]+\]|[^:=\s]*)(:\d+)?$/;

/** MongoDB's `authMechanismProperties` can contain an AWS session token, and mysql2's `ssl` a private key. */
const SECRET_PARAMETERS = /(password\w*=|authMechanismProperties=|ssl=[^&]*(key|passphrase|pfx))[^&]+/gi;

/**
 * Returns the server for `--database`. An environment variable is read only if it is named, because many projects with
 * a DATABASE_URL keep their locks in Redis.
 */
export function readDatabaseServer(
  { redis, database = [], table }: ServerFlags,
  env: NodeJS.ProcessEnv,
): Server | undefined {
  const [given] = database;
  if (given === undefined) {
    if (table !== undefined) throw usageError("--table requires --database.");
    return undefined;
  }

  if (redis.length > 0) {
    throw usageError("--database and --redis cannot be used together, because they do not share locks.");
  }
  if (database.length > 1) {
    throw usageError("--database can only be given once, because the CLI does not support a quorum of databases.");
  }

  const server = parseDatabaseUrl(optionSource("--database", given, env));
  checkHost(server, env);
  checkDatabaseName(server, env);
  return { ...server, table };
}

/** The drivers would connect to localhost, which may not be where the application has its locks. */
function checkHost({ kind, url, from }: Server, env: NodeJS.ProcessEnv): void {
  const { scheme, hosts, query } = addressParts(url);
  if (hosts.split(",").every((host) => /^[^:]/.test(host))) return;

  const parameters = new URLSearchParams(query);
  if (kind === "postgres" && (parameters.get("host") || env.PGHOST)) return;
  if (kind === "mysql" && parameters.get("socketPath")) return;
  throw usageError(`${from} names no host. Add it to the URL, as in ${scheme}host/app.`);
}

/**
 * Applications often name their database in code. MongoDB's driver would use "test" instead, and those of PostgreSQL the
 * user's name. `connectMysql` has its own check, because `--table` can name the database there.
 */
function checkDatabaseName({ kind, url, from }: Server, env: NodeJS.ProcessEnv): void {
  const { scheme, path, query } = addressParts(url);
  if (kind === "mysql" || path.length > 1) return;

  if (kind === "postgres" && env.PGDATABASE) return;
  if (kind === "mongodb" && new URLSearchParams(query).get("dbName")) return;
  throw usageError(`the URL in ${from} names no database. Add the one that has the locks, as in ${scheme}host/app.`);
}

/** Splits a database URL. The parts keep their delimiters, and are all empty if the URL is invalid. */
export function addressParts(url: string): Record<"scheme" | "login" | "hosts" | "path" | "query", string> {
  const [, scheme = "", login = "", hosts = "", path = "", query = ""] = ADDRESS.exec(url) ?? [];
  return { scheme, login, hosts, path, query };
}

/**
 * The driver parses the URL itself, as it does in the application. Errors never include it, because any part may be a
 * password.
 */
function parseDatabaseUrl(source: Source): Server {
  const { text: url, from } = source;
  checkSource(source);

  const kind = databaseKind(url);
  if (!kind) {
    throw usageError(
      `${from} is not a PostgreSQL, MySQL or MongoDB URL. --database accepts postgres://…, postgresql://…, mysql://…, mongodb://…, mongodb+srv://… or the name of an environment variable, such as DATABASE_URL. For SQLite and D1, use the library.`,
    );
  }

  const { scheme, login, hosts, path, query } = addressParts(url);
  // MongoDB's driver ends the password at the first @, and would look up the rest of it as a host.
  const splitsLogin = kind === "mongodb" && login.slice(0, -1).includes("@");
  const hasStrayAt = splitsLogin || (kind === "postgres" ? /^[^=]*@/ : /@/).test(query);
  // An unescaped /, # or ? would split the password, and its first part would be printed as the port.
  if (!scheme || hasStrayAt || !hosts.split(",").every((host) => HOST.test(host))) {
    throw usageError(`${from} is not a valid URL. ${PERCENT_ENCODE_HINT}.`);
  }

  // Include the delimiters, because the password is often "postgres", and redacting that word everywhere would reveal
  // it.
  const secrets = [login, ...(query.match(SECRET_PARAMETERS) ?? [])].filter(Boolean);
  return { kind, url, label: scheme + hosts + path, from, secrets };
}
