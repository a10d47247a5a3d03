import { describe } from "../../../src/backend/redact.ts";
import { unusable } from "../../support/errors.ts";
import { type Advice, codeOf, type Errors, Hint, textOf, unsupported, withAdvice } from "../errors.ts";

const PRIVILEGES = "this user SELECT, INSERT, UPDATE and DELETE on the lock table";

/** The errors from a replica or a read-only session. */
const READ_ONLY = /^ER_(OPTION_PREVENTS_STATEMENT|READ_ONLY_MODE|CANT_EXECUTE_IN_READ_ONLY_TRANSACTION) /;

const ADVICE: readonly Advice[] = [
  // The servers use different numbers for this.
  [/account is locked/i, "Unlock the account"],
  [/^ER_ACCESS_DENIED/, Hint.login],
  [/^ER_(BAD_DB|NO_DB|DBACCESS_DENIED)_ERROR/, "Check the pool's database name, and that this user may access it"],
  [/^ER_TABLEACCESS_DENIED/, `Grant ${PRIVILEGES}`],
  [/^ER_BAD_FIELD/, Hint.otherTable],
  [/Pool is closed/, Hint.closed],
  [READ_ONLY, "Connect to the primary, in a session that is not read-only", "transient"],
  [/^ER_(CON_COUNT|TOO_MANY_USER_CONN|USER_LIMIT)/, Hint.connections, "transient"],
  [/^ER_(PARSE_ERROR|NO_DEFAULT_FOR_FIELD|DATA_TOO_LONG) /, unsupported("MySQL or MariaDB"), "permanent"],
];

export const isReadOnly = (error: unknown): boolean => READ_ONLY.test(textOf(error));

const isDenied = (error: unknown): boolean => codeOf(error) === "ER_TABLEACCESS_DENIED_ERROR";

export const errors: Errors = {
  isBusy: (error) => /^ER_(LOCK_DEADLOCK|CHECKREAD)$/.test(codeOf(error)),
  isMissing: (error) => codeOf(error) === "ER_NO_SUCH_TABLE",
  isWriteRefused: (error) => isDenied(error) || isReadOnly(error),
  creationRefusal(error, schema) {
    const hint = `Create the lock table as a user that has permission:\n\n${schema}\nThen grant ${PRIVILEGES}`;
    return isDenied(error) ? unusable(describe(error), hint) : undefined;
  },
  explain: (error) => withAdvice(error, ADVICE),
};
