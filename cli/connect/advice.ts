import type { Server } from "./servers.ts";

export const DENIED: RegExp = /NOAUTH|WRONGPASS|Unauthorized/i;
const DATABASE = /'select'|SELECT|DB index/;
export const RUNNING = "Check that it is running there, and the address (--redis, REDIS_URL)";

const CAUSES: readonly (readonly [reason: RegExp, advice: string])[] = [
  [DENIED, "Check the password or token"],
  [DATABASE, "Leave the database out of the address, or allow this user +select"],
  [
    /self.signed certificate|unable to (verify the first|get (local )?issuer) certificate/,
    "No known authority signed the server's certificate: set NODE_EXTRA_CA_CERTS to a file with the signer's certificate. If the host offers none, NODE_TLS_REJECT_UNAUTHORIZED=0 skips the check, also in COMMAND",
  ],
  [/does not match certificate/, "Use the host name that the server's certificate has"],
  [/certificate (has expired|is not yet valid)/, "Renew the server's certificate, or set this machine's clock"],
  [
    /alert certificate required/,
    "The server wants a client certificate, which this command cannot send: use the library",
  ],
  [/connect ENOENT/, "There is no socket at this path: check that Redis is running, and its setting unixsocket"],
  [/connect EACCES \//, "This user may not open the socket: check its folder, and Redis' setting unixsocketperm"],
];

const POSTGRES_DENIED =
  /authentication failed|SASL|role ".*" (does not exist|is not permitted)|pg_hba|no PostgreSQL user/;
const POSTGRES_DATABASE = /database ".*" does not exist|permission denied for database|no such database/;

const POSTGRES_CAUSES: typeof CAUSES = [
  [
    /pg_hba|connection is insecure/,
    "If the server wants TLS, add ?sslmode=verify-full to the address. Otherwise check its pg_hba.conf",
  ],
  [POSTGRES_DENIED, "Check the user and the password"],
  [POSTGRES_DATABASE, "Check the name of the database, and this user's right to CONNECT"],
  [
    /certificate|SSL|TLS/,
    "Check sslmode in the address. NODE_EXTRA_CA_CERTS names a certificate authority of your own",
  ],
  [/too many (clients|connections)|connection slots/, "Close connections, or allow more"],
  [/$/, "Check that it is running there, and the address (--database)"],
];

/** Summarizes a connection failure. `reason` is the error message. */
export function failureOf(reason: string, { kind }: Server): string {
  const [login, database] = kind === "postgres" ? [POSTGRES_DENIED, POSTGRES_DATABASE] : [DENIED, DATABASE];
  if (login.test(reason)) return "refuses the login";
  return database.test(reason) ? "refuses the database" : "cannot be reached";
}

/**
 * If only one side uses TLS, the server disconnects, hangs or sends data that the client cannot parse. An outage can
 * look the same.
 */
const NO_HANDSHAKE =
  /ECONNRESET|EPIPE|ETIMEDOUT|Connection is closed|no answer within|timed out|Protocol error|wrong version number|packet length too long|before secure TLS/;

/** Suggests a fix for a connection failure. `reason` is the error message. */
export function adviceFor(reason: string, { kind, label, from }: Server): string {
  const known = (kind === "postgres" ? POSTGRES_CAUSES : CAUSES).find(([pattern]) => pattern.test(reason));
  if (known) return known[1];
  if (!NO_HANDSHAKE.test(reason)) {
    return from === "the default" ? `${RUNNING}. For locks in PostgreSQL add --database DATABASE_URL` : RUNNING;
  }
  if (label.startsWith("redis:")) return `If this port expects TLS, write rediss:// for redis://. ${RUNNING}`;
  if (label.startsWith("rediss:")) return `If this port has no TLS, write redis:// for rediss://. ${RUNNING}`;
  return RUNNING;
}
