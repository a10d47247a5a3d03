// Clients can be configured to return rows as arrays, rename columns or convert values. A row that we misread would make
// a held lock look free, so anything unexpected is an error.
import { AdapterError } from "../../src/backend/adapter-error.ts";
import type { Row, State } from "../row-store/row.ts";
import type { Outcome } from "../row-store/store.ts";
import { OMITTED_STATE } from "./dialect.ts";

/** The statement may have been executed, so this error is not `definitive`. It still ends the wait. */
function unexpectedFormatError(what: string): Error {
  return new AdapterError(`the client returned ${what} in an unexpected format`, {
    hint: "Give the locks a client that does not transform its results",
    retryAfter: Infinity,
  });
}

export function parseRows(result: unknown): unknown[] {
  if (!Array.isArray(result)) throw unexpectedFormatError("a result");
  return result;
}

/** Reads the leading columns of a row: by position from an array, otherwise by name in any letter case. */
export function pickColumns(row: unknown, ...names: string[]): unknown[] {
  const columns = Object(row);
  const keys = names.map((name) =>
    Object.hasOwn(columns, name) ? name : Object.keys(columns).find((key) => key.toLowerCase() === name),
  );
  if (keys.every((key) => key !== undefined)) return keys.map((key) => columns[key]);
  if (Array.isArray(row) && row.length >= names.length) return row.slice(0, names.length);
  throw unexpectedFormatError("a row");
}

function parseInteger(value: unknown): number {
  if (typeof value === "object" || !/^-?\d+$/.test(String(value))) throw unexpectedFormatError("a number");
  return Number(value);
}

function parseState(text: unknown): State {
  const isEntry = (entry: unknown) => Array.isArray(entry) && typeof entry[0] === "string" && Number.isFinite(entry[1]);
  try {
    const state = typeof text === "string" && text.startsWith("{") && JSON.parse(text);
    if (state && Object.values(state).every(isEntry)) return state;
  } catch {
    // The parser's own message would quote tokens.
  }
  throw unexpectedFormatError("the state of a lock");
}

/** `isApplied` says whether the statement that read the row also applied a step, by the fast path. */
export function parseRow(row: unknown): Row & { isApplied: boolean } {
  const [time, version, revision, fence, state, applied] = pickColumns(
    row,
    "time",
    "version",
    "revision",
    "fence",
    "state",
    "applied",
  );
  return {
    time: parseInteger(time),
    version: parseInteger(version),
    reservedAt: parseInteger(revision),
    fence: parseInteger(fence),
    lives: Number((row as { lives?: unknown }).lives),
    state: parseState(state),
    isApplied: parseInteger(applied) === 1,
  };
}

/** Only its position shows whose a row is, so none counts unless all are there. */
export function requireRowForEach(rows: unknown[], steps: number): unknown[] {
  if (rows.length !== steps) throw unexpectedFormatError("a row");
  return rows;
}

/** Sorts the rows of a shared read, which spares the server a sort buffer. One without its state becomes `undefined`. */
export function parseSharedRead(rows: unknown[], keys: number): (Row | undefined)[] {
  const placeOf = (row: unknown) => parseInteger(pickColumns(row, "place")[0]);
  return requireRowForEach(rows, keys)
    .toSorted((a, b) => placeOf(a) - placeOf(b))
    .map((row) => (pickColumns(row, "state")[0] === OMITTED_STATE ? undefined : parseRow(row)));
}

export type WriteOutcome = "written" | "guarded" | "conflict";

/** SQLite reports a conflict by returning no row. */
export function parseOutcome(row: unknown): Outcome {
  if (row === undefined) return "conflict";

  const [outcome] = pickColumns(row, "outcome") as WriteOutcome[];
  if (outcome === "guarded") return "blocked";
  if (outcome === "written" || outcome === "conflict") return outcome;
  throw unexpectedFormatError("the outcome of a write");
}
