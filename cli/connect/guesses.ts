import { isDevServer } from "../../adapters/upstash/loopback.ts";
import { addressParts } from "./database-address.ts";
import { isDatabase, type Server } from "./servers.ts";
import {
  environmentSources,
  FROM_DEFAULT,
  type ServerFlags,
  type Source,
  tokenSource,
  URL_VARIABLES,
} from "./sources.ts";

/** What the servers were chosen from. */
export interface Configuration {
  flags: ServerFlags;
  env: NodeJS.ProcessEnv;
  /** The variables in `--env-file`. */
  file: ReadonlyMap<string, string>;
}

const NO_HOST = "The URL names no host, so the locks are on localhost. Add the host to the URL.";

/**
 * Says where the locks are and why, if any part of the address is a guess. A wrong guess causes no error: the CLI would
 * acquire its lock in one place while the application holds it in another.
 */
export function guessedAddressWarning(server: Server, configuration: Configuration): string | undefined {
  const guesses = [...sourceWarnings(server, configuration), ...urlWarnings(server, configuration.env)];
  if (guesses.length === 0) return undefined;
  return `using the locks on ${server.label} (from ${server.from}). ${guesses.join(" ")}`;
}

/** Why the user may have meant another URL. */
function sourceWarnings({ from, url }: Server, { flags, env, file }: Configuration): string[] {
  if (from === FROM_DEFAULT) return ["REDIS_URL is empty or not set. Set it, or pass --redis or --database."];

  const isNamed = flags.database !== undefined || flags.redis.length > 0;
  const fileHasServer = (isNamed ? [from] : URL_VARIABLES).some((name) => file.has(name));
  if (fileHasServer && env[from] !== file.get(from)) {
    return [`${from} is already set in the environment, which overrides --env-file. Unset it to use the file.`];
  }
  if (isNamed) return [];

  for (const other of environmentSources(env).filter((source) => source.from !== from)) {
    const place = describeOtherBackend(other, url, env);
    if (!place) continue;
    return [`${other.from} is also set, to ${place}. Choose one with --redis ${from} or --redis ${other.from}.`];
  }
  return [];
}

/** Where another variable points, if that may not have the same locks as `url`. */
function describeOtherBackend(other: Source, url: string, env: NodeJS.ProcessEnv): string | undefined {
  if (other.text === url) return undefined;
  if (isDevServer({ url: other.text, token: tokenSource(other.from, env)?.text })) return '"holdfast dev"';

  // Vercel sets both a TCP URL and a REST URL for one database, and they have the same host.
  return hostOf(other.text) === hostOf(url) ? undefined : "another host";
}

function hostOf(url: string): string | undefined {
  return URL.canParse(url) ? new URL(url).hostname.toLowerCase() : undefined;
}

/** What the URL leaves open. A standard port and Redis's database 0 do not count, because all clients agree on them. */
function urlWarnings(server: Server, env: NodeJS.ProcessEnv): string[] {
  if (isDatabase(server.kind)) return databaseUrlWarnings(server, env);
  // A REST URL and ioredis's short form `redis:6380` have a host, and no database number.
  return /^rediss?:\/\//.test(server.url) ? redisUrlWarnings(new URL(server.url)) : [];
}

function redisUrlWarnings({ hostname, pathname, searchParams }: URL): string[] {
  const isSocket = searchParams.has("path");
  if (isSocket) return [];

  const guesses = hostname ? [] : [NO_HOST];
  const inPath = pathname.slice(1);
  const inQuery = searchParams.get("db") ?? "";
  // This is how ioredis chooses.
  const database = Number.parseInt(inPath || inQuery, 10) || 0;

  if (!/^\d*\/?$/.test(inPath)) {
    guesses.push(`The URL's path is not a number, so the locks are in database ${database}. Correct the path.`);
  } else if (inQuery && inQuery !== (inPath || "0")) {
    guesses.push(
      `The locks are in database ${database}, but only some clients read "?db=". Put the number in the URL's path instead.`,
    );
  }
  return guesses;
}

function databaseUrlWarnings({ kind, url }: Server, env: NodeJS.ProcessEnv): string[] {
  const { hosts, path, query } = addressParts(url);
  const parameters = new URLSearchParams(query);
  const database = path.slice(1);
  const noDatabase = (fallback: string): string =>
    `The URL's path names no database, so the driver uses ${fallback}. Add your application's database to the path.`;

  // A MongoDB URL without a host and a MySQL URL without a database are usage errors.
  if (kind === "mongodb") return database || parameters.get("dbName") ? [] : [noDatabase('"test"')];
  if (kind === "mysql") return hosts || parameters.get("socketPath") ? [] : [NO_HOST];

  const guesses = hosts || parameters.get("host") || env.PGHOST ? [] : [NO_HOST];
  if (!database && !env.PGDATABASE) guesses.push(noDatabase("its default, normally the one named after the user"));
  return guesses;
}
