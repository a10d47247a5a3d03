// Providers and ORMs spell "use TLS" in many ways. A client that ignores the spelling would log in without TLS.
import { usageError } from "../exits.ts";
import { addressParts } from "./database-address.ts";
import type { Server } from "./servers.ts";

/** Such as `ssl-mode`, `sslaccept`, `ssl_ca`, `useSSL` and `tls`. */
const TLS_PARAMETER = /^(use|require)?[-_]?(ssl|tls)[\w.-]*$/i;
const ALLOWS_PLAIN_TEXT = /^(|0|false|no|off|disabled?|allow|prefer(red)?)$/i;

/** The parameters with which a PostgreSQL driver decides on TLS itself. */
const POSTGRES_PARAMETERS: readonly string[] = ["ssl", "sslmode", "sslcert", "sslkey", "sslrootcert"];

/** Throws a usage error if the URL demands TLS in a way that its client ignores. */
export function rejectIgnoredTls(server: Server, env: NodeJS.ProcessEnv): void {
  const query = server.kind === "tcp" ? new URL(server.url).search : addressParts(server.url).query;
  const parameters = new URLSearchParams(query);
  const demand = [...parameters].find(([name, value]) => TLS_PARAMETER.test(name) && !ALLOWS_PLAIN_TEXT.test(value));
  if (!demand) return;

  const remedy = findRemedy(server, parameters, env);
  if (remedy)
    throw usageError(`${server.from} asks for TLS with "${demand[0]}", which would not turn it on. ${remedy}.`);
}

/** Says how to turn on TLS, or returns undefined if the client already has a setting that it understands. */
function findRemedy({ kind, url }: Server, parameters: URLSearchParams, env: NodeJS.ProcessEnv): string | undefined {
  if (kind === "mysql") {
    const isObjectOrProfile = /^\s*\{|Amazon RDS/.test(parameters.get("ssl") ?? "");
    if (isObjectOrProfile) return undefined;
    return 'For mysql2, replace it with ssl={}, or with ssl={"verifyIdentity":true} to check the hostname too';
  }

  if (kind === "postgres") {
    if (env.PGSSLMODE || POSTGRES_PARAMETERS.some((name) => parameters.has(name))) return undefined;
    return "Replace it with sslmode=verify-full";
  }

  if (kind === "tcp") {
    if (url.startsWith("rediss:") || parameters.get("tls") || parameters.get("path")) return undefined;
    return "Use rediss:// instead of redis://";
  }

  // MongoDB's driver rejects an unknown parameter, and a REST URL has its scheme.
  return undefined;
}
