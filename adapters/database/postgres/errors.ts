import { formatError } from "../../../src/backend/redact.ts";
import { setupError, TOO_LARGE_HINT } from "../../support/errors.ts";
import {
  type Advice,
  codeAndMessageOf,
  codeOf,
  type DialectErrors,
  Hint,
  HTTP_ADVICE,
  unsupportedVersionHint,
  withAdvice,
} from "../errors.ts";

const PERMISSIONS = "this role USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the lock table";
const CHECK_POOLER = "Check the database name and the pooler's settings";

const ADVICE: readonly Advice[] = [
  [/^28\w+ .*pg_hba/, "Enable TLS in the client if the server requires it, or check the username and pg_hba.conf"],
  [/^28\w+ |SASL/, Hint.login],
  [/^3D000/, "Check the database name"],
  [/^42501 .*row-level/, "Create a policy that gives only this role access to every row of the lock table"],
  [/^42501 .*permission denied for database/, "Grant this role CONNECT on the database"],
  [/^42501/, `Grant ${PERMISSIONS}`],
  [/^42703/, Hint.otherTable],
  [/^22P05/, "Use only characters from the database's encoding in lock names"],
  [/^HF005/, "Connect only to the coordinator"],
  [/^54000/, TOO_LARGE_HINT, "too-large"],
  [/after calling end|^CONNECTION_ENDED/, Hint.closed],
  [/^25006/, "Connect to the primary, because a replica cannot grant locks", "transient"],
  [/^53300/, Hint.connections, "transient"],
  // Poolers and hosts use one code for everything, including outages, so only the message tells these apart.
  [/^08P01 no such database/, CHECK_POOLER, "permanent"],
  [/^08P01 (no such user|.*authentication failed)/i, Hint.login, "permanent"],
  [/^08P01 SSL required/, "Enable TLS in the client", "permanent"],
  [/^08P01 unsupported startup|^(42704|22023|55P02) .*parameter/, "Check the connection parameters", "permanent"],
  ...HTTP_ADVICE,
  // These usually mean a mistake, but a host may also send them while it creates, resumes or moves a database.
  [/^08P01 bouncer config error/, CHECK_POOLER, "transient"],
  [/tenant.*user.*not found/i, Hint.login, "transient"],
  // These belong to the classes below, but come from a race with another session, a pooler or a failover.
  [/^(23505|3F000|42P0[135]) |^0A000 .*(cached plan|during recovery)/, "Try again later", "transient"],
  [/^(0A|2[23]|3F|42|54)\w{3} /, unsupportedVersionHint("PostgreSQL"), "permanent"],
];

const WHERE_TO_CREATE: Record<string, string> = {
  HF003: "on each subscriber first, and then here",
  42501: "as a role that has permission",
};

/**
 * Whether PostgreSQL has ended the statement with this error. A pooler's own error leaves the outcome unknown, and has
 * class 08 in PgBouncer, 58000 in Hyperdrive and XX000 in Supavisor.
 */
export const hasFinalSqlState = (error: unknown): boolean => /^(?!08|58000)\d\w{4}$/.test(codeOf(error));

export const errors: DialectErrors = {
  // A shutdown can end a session after its commit.
  isRejection: (error) => hasFinalSqlState(error) && !codeOf(error).startsWith("57P"),
  // A deadlock, or a strict default isolation level.
  isBusy: (error) => /^(40001|40P01)$/.test(codeOf(error)),
  isTableMissing: (error) => /^(42P01|3F000)$/.test(codeOf(error)),
  isWriteRefused: (error) => /^(25006|42501)$/.test(codeOf(error)),
  isCreatedByAnother: (error) => /^(23505|42P06|42P07|42710)$/.test(codeOf(error)),
  creationRefusal(error, schema) {
    const where = WHERE_TO_CREATE[codeOf(error)];
    if (!where) return undefined;
    return setupError(formatError(error), `Create the lock table ${where}:\n\n${schema}\nThen grant ${PERMISSIONS}`);
  },
  explain: (error) => withAdvice(error, ADVICE),
};

/** Whether the connection dropped between two statements. pg does not keep the reason. */
export function isDisconnected(error: unknown): boolean {
  try {
    return /^(25P03|CONNECTION_CLOSED|DRIVER\.NOT_CONNECTED) |is not queryable/.test(codeAndMessageOf(error));
  } catch {
    // The application's callback can throw anything, such as an error that is its own cause or has a symbol as its code.
    return false;
  }
}
