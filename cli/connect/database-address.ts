import { usage } from "../exits.ts";
import { ENCODED, POSTGRES, QUOTED, type Server, UNQUOTE } from "./servers.ts";

/** The unparsed options that select the backend. */
export interface ServerFlags {
  redis: string[];
  database?: string[];
  table?: string;
}

const VARIABLE = /^[A-Z_][A-Z\d_]*$/;

/** Drivers accept multiple hosts, and credentials without a host, but `URL` parses neither. */
const ADDRESS = /^(\w+:\/\/)([^/?#]*@)?([^/?#@]*)(\/[^?#@=]*)?(\?[^#]*)?$/;
const HOST = /^(\[[^\]]+\]|[^:=\s]*)(:\d+)?$/;

/**
 * Returns the server for `--database`. An environment variable is read only if it is named, because many projects with
 * a DATABASE_URL keep their locks in Redis.
 */
export function databaseOf({ redis, database = [], table }: ServerFlags, env: NodeJS.ProcessEnv): Server | undefined {
  const [given] = database;
  if (given === undefined) {
    if (table !== undefined) throw usage("--table needs --database.");
    return undefined;
  }
  if (redis.length > 0) throw usage("--database and --redis have different locks: leave out one of the two.");
  if (database.length > 1) throw usage("give --database once: this command makes no quorum of databases.");
  return { ...(VARIABLE.test(given) ? read(env[given], given) : read(given, "--database")), table };
}

/**
 * The driver gets the URL unchanged, as it does in the application. Errors never include it, because any part may be a
 * password.
 */
function read(url: string | undefined, from: string): Server {
  if (!url) throw usage(`${from} is empty or not set. This command reads no .env file: export the variable.`);
  if (QUOTED.test(url)) throw usage(`${from} ${UNQUOTE}.`);
  if (!POSTGRES.test(url)) {
    throw usage(
      `${from} has no address of PostgreSQL: --database takes postgres://…, postgresql://…, or the name of a variable with one, such as DATABASE_URL. For SQLite and D1 use the library.`,
    );
  }
  const [, scheme, login = "", hosts = "", path = "", query = ""] = ADDRESS.exec(url) ?? [];
  // An unescaped /, # or ? would split the password, and its first part would be printed as the port.
  if (!scheme || /^[^=]*@/.test(query) || !hosts.split(",").every((host) => HOST.test(host))) {
    throw usage(`${from} cannot be read. ${ENCODED}.`);
  }
  // Include the delimiters, because the password is often "postgres", and redacting that word everywhere would reveal
  // it.
  const secrets = [login, ...(query.match(/password=[^&]+/g) ?? [])].filter(Boolean);
  return { kind: "postgres", url, label: scheme + hosts + path, from, secrets };
}
