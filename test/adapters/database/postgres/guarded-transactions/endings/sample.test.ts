import { BUILDERS } from "../support/builders.ts";
import { testEndings } from "./suite.ts";
import { findEnding } from "./table.ts";

/** One row for each kind of fault. */
const SAMPLE = [
  // The callback's error is lost.
  "throw undefined",
  "throw code 40001",
  "throw an error that is its own cause",
  "tx.rollback(), throw an error",
  "tx.rollback(), pause, throw an error",
  "disconnect, throw an error",

  // A rollback looks like a commit.
  "caught error",
  "caught error, COMMIT",
  "caught error, tx.commit()",
  "error at commit, caught COMMIT",
  "error at commit, caught COMMIT, ROLLBACK",
  "BEGIN, caught error, ROLLBACK",
  "unawaited (error)",
  "unawaited error behind the last check",

  // A write runs unguarded.
  "COMMIT;, write",
  "ROLLBACK;, caught write",
  "ROLLBACK, caught streamed write",
  "unawaited (many writes), throw an error",

  // A late statement reaches the next transaction, or crashes the process.
  "throw an error, late ROLLBACK",
  "write, late streamed write",
  "write, late write with a callback",
  "write, late write with a Query object",

  // An ending that the callback chose is rejected.
  "SAVEPOINT s, caught error, ROLLBACK TO s, COMMIT",
  "write, tx.commit()",
  "write, tx.rollback()",

  // The call hangs.
  "tx.commit(), outlive the call",
  "tx.rollback(error), outlive the call",
];

await testEndings(BUILDERS, SAMPLE.map(findEnding));
