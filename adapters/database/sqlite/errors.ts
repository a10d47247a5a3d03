import { SPENDING_CAP, TOO_LARGE_HINT } from "../../support/errors.ts";
import {
  type Advice,
  codeAndMessageOf,
  type DialectErrors,
  Hint,
  HTTP_ADVICE,
  unsupportedVersionHint,
  withAdvice,
} from "../errors.ts";

/** node:sqlite has one code for all errors, and SQLite's own as a number. */
const CODES: Record<number, string> = {
  1: "SQLITE_ERROR",
  11: "SQLITE_CORRUPT",
  13: "SQLITE_FULL",
  19: "SQLITE_CONSTRAINT",
  20: "SQLITE_MISMATCH",
  23: "SQLITE_AUTH",
};

const BUSY = /SQLITE_BUSY|database (table )?is locked/;

/** The errors that blame the statement or one of its rows. After others, such as those of I/O, it may have committed. */
const REFUSED = /\bSQLITE_(ERROR|CONSTRAINT)|TOOBIG|too big|no such table/;

const ADVICE: readonly Advice[] = [
  [/file is not a database/, "Check the database name"],
  [/no such column/, Hint.otherTable],
  [/TOOBIG|too big/, TOO_LARGE_HINT, "too-large"],
  [/readonly database/, "Open the file for writing"],
  [/database (connection )?is not open|CLIENT_CLOSED|Client is closed/, Hint.closed],
  [BUSY, "Another connection is writing to this file. Keep its transactions short", "transient"],
  [/D1 DB is overloaded/, "Send fewer queries to this database", "transient"],
  [/free tier daily/, "Wait until midnight UTC or upgrade to the paid plan", "permanent"],
  [SPENDING_CAP.pattern, SPENDING_CAP.hint, "permanent"],
  [/maximum (DB size|account storage)|\bSQLITE_FULL/, "Delete some data or raise the storage limit", "permanent"],
  ...HTTP_ADVICE,
  // Turso also sends this while it moves a database.
  [/^BLOCKED /, Hint.quotas, "transient"],
  [/\b(SQLITE_(CONSTRAINT\w*|MISMATCH|AUTH)|SQL_(PARSE|INPUT)_ERROR)\b/, unsupportedVersionHint("SQLite"), "permanent"],
  // SQLITE_ERROR is the code for anything without one of its own, and a replica can look corrupt while it syncs.
  [/\bSQLITE_ERROR\b/, unsupportedVersionHint("SQLite"), "transient"],
  [
    /\bSQLITE_CORRUPT/,
    "If this persists, keep a copy of the database files, because a restore discards newer writes. Then restore a backup",
    "transient",
  ],
];

const sqliteErrorText = (error: unknown): string => codeAndMessageOf(error, CODES[Object(error).errcode % 256]);

export const errors: DialectErrors = {
  isBusy: (error) => BUSY.test(sqliteErrorText(error)),
  isRejection: (error) => errors.isBusy(error) || REFUSED.test(sqliteErrorText(error)),
  isTableMissing: (error) => /no such table/.test(sqliteErrorText(error)),
  explain: (error) => withAdvice(error, ADVICE, sqliteErrorText(error)),
};
