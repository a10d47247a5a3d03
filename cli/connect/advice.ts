import { DEV_SERVER_HINT, isDevServer } from "../../adapters/upstash/loopback.ts";
import { type DatabaseKind, isDatabase, type Server } from "./servers.ts";

const REDIS_DENIED: RegExp = /NOAUTH|WRONGPASS|Unauthorized/i;
/** Upstash refuses every command, including PING, once a database has used up its plan. */
const PLAN_LIMIT = /ERR This database has (been suspended|reached)|ERR max .*requests? limit/;
const REDIS_SELECT_FAILED = /'select'|SELECT|DB index/;
export const CHECK_REDIS_RUNNING = "Check that the server is running and the URL is correct (--redis, REDIS_URL)";

const REDIS_CAUSES: readonly (readonly [reason: RegExp, advice: string])[] = [
  [REDIS_DENIED, "Check the password or token"],
  [PLAN_LIMIT, "Upgrade the plan of this database, or raise its budget"],
  [/max number of clients/, "Close unused connections, or raise maxclients"],
  [/^HTTP 429/, "Send fewer requests, or try again later"],
  [/^HTTP 5(?!30)\d\d/, "Try again later, and check the status of Upstash and of any proxy in front of it"],
  [REDIS_SELECT_FAILED, "Remove the database number from the URL, or grant this user +select"],
  [
    /self.signed certificate|unable to (verify the first|get (local )?issuer) certificate/,
    "The server's certificate is not signed by a trusted CA. Set NODE_EXTRA_CA_CERTS to the CA certificate file. If your provider has none, NODE_TLS_REJECT_UNAUTHORIZED=0 disables verification, including in COMMAND",
  ],
  [/does not match certificate/, "Use the hostname in the server's certificate"],
  [/certificate (has expired|is not yet valid)/, "Renew the server's certificate, or correct this machine's clock"],
  [
    /alert certificate required/,
    "The server requires a client certificate, which the CLI does not support. Use the library instead",
  ],
  [/connect ENOENT/, "There is no socket at this path. Check that Redis is running, and check its unixsocket setting"],
  [
    /connect EACCES \//,
    "This user does not have permission to open the socket. Check its directory and the Redis unixsocketperm setting",
  ],
];

const POSTGRES_DENIED =
  /authentication failed|SASL|role ".*" (does not exist|is not permitted)|pg_hba|no PostgreSQL user/;
const POSTGRES_DATABASE = /database ".*" does not exist|permission denied for database|no such database/;

const CHECK_DATABASE_RUNNING = "Check that the server is running and the URL is correct (--database)";

const POSTGRES_CAUSES: typeof REDIS_CAUSES = [
  [
    /pg_hba|connection is insecure/,
    "If the server requires TLS, add ?sslmode=verify-full to the URL. Otherwise, check its pg_hba.conf",
  ],
  [POSTGRES_DENIED, "Check the username and password"],
  [POSTGRES_DATABASE, "Check the database name, and that this user has the CONNECT privilege"],
  [/certificate|SSL|TLS/, "Check sslmode in the URL. To trust a custom CA, set NODE_EXTRA_CA_CERTS"],
  [/too many (clients|connections)|connection slots/, "Close unused connections, or raise the connection limit"],
  [/$/, CHECK_DATABASE_RUNNING],
];

const MYSQL_DENIED =
  /Access denied for user (?!.* to database)|is not allowed to connect|insecure transport|RSA public key/;
const MYSQL_LOCKED = /account is locked/i;
const MYSQL_EXPIRED = /password has expired|must (SET PASSWORD|reset your password)/;
const MYSQL_LOGIN = new RegExp([MYSQL_DENIED, MYSQL_LOCKED, MYSQL_EXPIRED].map(({ source }) => source).join("|"), "i");
const MYSQL_DATABASE = /Unknown database|Access denied for user .* to database/;

const MYSQL_CAUSES: typeof REDIS_CAUSES = [
  [MYSQL_LOCKED, "Unlock the account"],
  [MYSQL_EXPIRED, "Change this user's password, which has expired"],
  [/insecure transport|RSA public key/, "To connect with TLS, add ?ssl={} to the URL"],
  [
    MYSQL_DENIED,
    "Check the username and password, and the user's host. If the user requires TLS, add ?ssl={} to the URL",
  ],
  [MYSQL_DATABASE, "Check the database name, and that this user has privileges on it"],
  [/certificate|SSL|TLS|secure connection/, "Check ssl in the URL. To trust a custom CA, set NODE_EXTRA_CA_CERTS"],
  [/Too many connections|max_user_connections/, "Close unused connections, or raise the connection limit"],
  [/$/, CHECK_DATABASE_RUNNING],
];

const MONGODB_DENIED = /authentication failed|bad auth/i;

const MONGODB_CAUSES: typeof REDIS_CAUSES = [
  [
    MONGODB_DENIED,
    "Check the username and password. If the user belongs to another database, add ?authSource=admin to the URL",
  ],
  [
    /query(Srv|Txt)/,
    "Check the hostname. If your DNS server cannot look up SRV records, list the hosts in a mongodb:// URL",
  ],
  [/certificate|SSL|TLS/, "Check tls in the URL. To trust a custom CA, add tlsCAFile"],
  [
    /$/,
    `${CHECK_DATABASE_RUNNING}. A replica set needs a primary, and this machine must reach its members by the names in its configuration`,
  ],
];

/** How to recognize a backend's connection failures. */
interface FailurePatterns {
  login: RegExp;
  database?: RegExp;
  causes: typeof REDIS_CAUSES;
}

const DATABASE_FAILURES: Readonly<Record<DatabaseKind, FailurePatterns>> = {
  postgres: { login: POSTGRES_DENIED, database: POSTGRES_DATABASE, causes: POSTGRES_CAUSES },
  mysql: { login: MYSQL_LOGIN, database: MYSQL_DATABASE, causes: MYSQL_CAUSES },
  mongodb: { login: MONGODB_DENIED, causes: MONGODB_CAUSES },
};

function failurePatternsOf(kind: Server["kind"]): FailurePatterns {
  return isDatabase(kind)
    ? DATABASE_FAILURES[kind]
    : { login: REDIS_DENIED, database: REDIS_SELECT_FAILED, causes: REDIS_CAUSES };
}

export const UNREACHABLE = "is unreachable";

/** Summarizes a connection failure. `reason` is the error message. */
export function summarizeFailure(reason: string, { kind }: Server): string {
  const { login, database } = failurePatternsOf(kind);
  if (login.test(reason)) return "rejected the login";
  if (PLAN_LIMIT.test(reason)) return "refused the request";
  return database?.test(reason) ? "denied access to the database" : UNREACHABLE;
}

/**
 * If only one side uses TLS, the server disconnects, hangs or sends data that the client cannot parse. An outage can
 * look the same. A TLS alert starts with byte 21, which ioredis reads as a RESP type.
 */
const NO_HANDSHAKE =
  /ECONNRESET|EPIPE|ETIMEDOUT|Connection is closed|no response within|timed out|Protocol error|Unknown RESP type 21\b|wrong version number|packet length too long|before secure TLS/;

const NOT_LISTENING = /ECONNREFUSED|fetch failed|Unable to connect|error sending request/;

/** Suggests a fix for a connection failure. `reason` is the error message. */
export function adviceFor(reason: string, server: Server): string {
  const { kind, label } = server;
  const known = failurePatternsOf(kind).causes.find(([pattern]) => pattern.test(reason));
  if (known) return known[1];

  if (isDevServer(server) && NOT_LISTENING.test(reason)) return DEV_SERVER_HINT;

  if (!NO_HANDSHAKE.test(reason)) return CHECK_REDIS_RUNNING;
  if (label.startsWith("redis:")) {
    return `If this port expects TLS, use rediss:// instead of redis://. ${CHECK_REDIS_RUNNING}`;
  }
  if (label.startsWith("rediss:")) {
    return `If this port does not use TLS, use redis:// instead of rediss://. ${CHECK_REDIS_RUNNING}`;
  }
  return CHECK_REDIS_RUNNING;
}
