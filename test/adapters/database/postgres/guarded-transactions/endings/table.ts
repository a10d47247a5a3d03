// The ways in which a guarded transaction can end. Each callback writes a row, and then takes the steps of its ending.
import { UNPRINTABLE_VALUES } from "../../../../../support/thrown-values.ts";
import {
  caught,
  commitMethod,
  disconnect,
  disconnectAtCommit,
  error,
  errorAtCommit,
  errorBehindCheck,
  manyWrites,
  nested,
  outliveCall,
  pause,
  releaseLease,
  releaseMethod,
  returns,
  rollbackMethod,
  rollbackWithError,
  type Step,
  sendWith,
  sequence,
  sql,
  streamedWrite,
  throwError,
  throws,
  unawaited,
  WRITES_WITHOUT_A_PROMISE,
  write,
} from "./steps.ts";

type Outcome =
  /** Resolves, and commits every write. */
  | "commits"
  /** Rejects, and commits nothing. */
  | "fails"
  /** Resolves, and commits nothing. */
  | "declines"
  /** Fails or declines, depending on the client. */
  | "rolls back"
  | "commits or rejects";

/** A step that uses `tx` while the next transaction has its connection. It must never affect that transaction. */
interface LateStep {
  step: Step;
  expected?: "refused" | "ignored";
}

export interface Ending {
  name: string;
  steps: Step[];
  expected: Outcome;
  late: LateStep | undefined;
}

const VALUES = Object.entries({
  undefined: undefined,
  null: null,
  false: false,
  zero: 0,
  "an empty string": "",
  "an array": [1],
  "code 40001": { code: "40001" },
  "code HF001": { code: "HF001" },
  "code HF002": { code: "HF002" },
  ...UNPRINTABLE_VALUES,
});

const begin = sql("BEGIN");
const commit = sql("COMMIT");
const rollback = sql("ROLLBACK");
const savepoint = sql("SAVEPOINT s");

const COMMITS = [
  ...["COMMIT", "commit", "COMMIT;", "END", "COMMIT WORK", "COMMIT AND CHAIN"].map((text) => sql(text)),
  sendWith("a callback", "COMMIT"),
  commitMethod,
];
const SQL_ROLLBACKS = [
  ...["ROLLBACK", "rollback", "ROLLBACK;", "ABORT", "ROLLBACK AND CHAIN"].map((text) => sql(text)),
  sendWith("a callback", "ROLLBACK"),
];
const ROLLBACKS = [...SQL_ROLLBACKS, rollbackMethod];

/** With other clients, a transaction rejects after the callback's own COMMIT, and its later statements are sent. */
const whereSupported = (step: Step): Step => ({ ...step, clients: /^(pg|Drizzle over pg|Kysely)/ });

const STEPS_BY_OUTCOME: Record<Outcome, Step[][]> = {
  commits: [
    ...VALUES.map(([name, value]) => [returns(name, value)]),
    ...WRITES_WITHOUT_A_PROMISE.map((step) => [step]),
    [unawaited(write)],
    [savepoint, write],
    [savepoint, write, sql("RELEASE s")],
    [savepoint, sql("ROLLBACK TO s"), write],
    [nested(write)],
    [caught(nested(error)), write],
    [begin, write],
    [begin, write, whereSupported(commit)],
    [savepoint, caught(error), sql("ROLLBACK TO s"), whereSupported(commit)],
    [whereSupported(commit), rollback],
    [write, commitMethod],
    [commitMethod, outliveCall],
    [sql("RESET ALL"), write],
    [sql("RESET ROLE"), write],
    [sql("SET search_path = ''"), write],
    [sql("DISCARD TEMP"), write],
    [sql("SELECT pg_advisory_unlock_all()::text"), write],
    [sql("SET TRANSACTION READ ONLY")],
    [releaseMethod, write],
    [releaseLease, write],
  ],
  fails: [
    ...VALUES.map(([name, value]) => [throws(name, value)]),
    [error],
    [caught(error)],
    [caught(error), caught(write)],
    [nested(error)],
    [savepoint, caught(error)],
    [errorAtCommit],
    [sql("DISCARD ALL")],
    [sql("DO $$ BEGIN COMMIT; END $$")],
    [sql("SET LOCAL statement_timeout = 50"), caught(sql("SELECT pg_sleep(60)::text"))],
    ...[write, manyWrites, nested(write), rollback, rollbackMethod].map((step) => [unawaited(step), throwError]),
    [disconnect],
    [disconnect, throwError],
    [disconnect, caught(write), caught(write)],
    [disconnect, caught(nested(write))],
    [disconnectAtCommit],
    [caught(error), commit, rollback],
    ...SQL_ROLLBACKS.flatMap((end) => [[end], [caught(error), end]]),
    [begin, caught(error), rollback],
    [rollback, rollback, sql("ROLLBACK;")],
    [errorAtCommit, caught(commit), rollback],
    [whereSupported(sql("ROLLBACK;")), caught(write)],
    [rollback, caught(streamedWrite)],
    ...ROLLBACKS.map((end) => [end, throwError]),
    [rollbackMethod, pause, throwError],
    [rollbackWithError, outliveCall],
    ...COMMITS.flatMap((end) => [
      [caught(error), end],
      [errorAtCommit, end],
      [errorAtCommit, caught(end)],
      [errorAtCommit, caught(end), throwError],
      [disconnect, caught(end)],
    ]),
  ],
  declines: [[write, { ...rollbackMethod, clients: /^(Knex|postgres\.js$)/ }]],
  "rolls back": [[rollbackMethod], [caught(error), rollbackMethod]],
  "commits or rejects": [
    ...[error, sequence(write, error), manyWrites, nested(write), nested(error)].map((step) => [unawaited(step)]),
    [savepoint, caught(error), sql("ROLLBACK TO s"), write],
    [errorBehindCheck],
    [sql("DEALLOCATE ALL"), write],
    [caught(sql("PREPARE TRANSACTION 'p'"))],
    ...COMMITS.flatMap((end) => [[end], [end, throwError]]),
    ...[...COMMITS, ...ROLLBACKS].flatMap((end) => [
      [end, write],
      [end, begin, write],
    ]),
  ],
};

const LATE_STEPS: LateStep[] = [
  ...[write, error, streamedWrite, ...WRITES_WITHOUT_A_PROMISE].map(
    (step): LateStep => ({ step, expected: "refused" }),
  ),
  // A rejection would replace the error that a catch block handles.
  ...[rollback, sql("ROLLBACK;"), sendWith("a callback", "ROLLBACK")].map(
    (step): LateStep => ({ step, expected: "ignored" }),
  ),
  { step: nested(write) },
  { step: commitMethod },
  { step: rollbackMethod },
];

function createEnding(expected: Outcome, steps: Step[], late?: LateStep): Ending {
  const { name } = sequence(...steps);
  return { name: late ? `${name}, late ${late.step.name}` : name, steps, expected, late };
}

export const ENDINGS: Ending[] = [
  ...Object.entries(STEPS_BY_OUTCOME).flatMap(([expected, rows]) =>
    rows.map((steps) => createEnding(expected as Outcome, steps)),
  ),
  ...LATE_STEPS.flatMap((late) => [createEnding("commits", [write], late), createEnding("fails", [throwError], late)]),
  createEnding("commits", [write], { step: commit }),
  createEnding("fails", [throwError], { step: commit, expected: "refused" }),
  createEnding("fails", [disconnect], { step: write }),
];

export function findEnding(name: string): Ending {
  const ending = ENDINGS.find((each) => each.name === name);
  if (!ending) throw new Error(`The table has no ending "${name}"`);
  return ending;
}

export function appliesTo(client: string, { steps, late }: Ending): boolean {
  return [...steps, late?.step].every((step) => step?.clients?.test(client) ?? true);
}
