// Where a fast path's statement gets its steps: one from its parameters, or several from arrays of them.
import type { Statement } from "../dialect.ts";

/** The SQL that differs between a statement for one step and a shared one. */
export interface StepSource {
  /** The expression for each parameter of a step, as text. The first is the key of its row. */
  readonly values: readonly string[];
  /** Follows the first table in a FROM list. */
  readonly join: string;
  /** Starts a select list, and passes the steps on to whatever reads it. */
  readonly columns: string;
  /** Ends the statement. */
  readonly order: string;
  /** A condition that holds if the statement may write the step's existing row. */
  mayWrite(table: string): string;
}

const numbersUpTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

/** One step, which waits if another transaction has locked its row. */
export function oneStep(parameters: number): StepSource {
  const values = numbersUpTo(parameters).map((number) => `$${number}::text`);
  return { values, join: "", columns: "", order: "", mayWrite: () => "true" };
}

/** Several steps, which skip a locked row, so that they neither deadlock nor hold up the others. */
export function severalSteps(parameters: number): StepSource {
  const values = numbersUpTo(parameters).map((number) => `value_${number}`);
  // The subquery hides the length of an array, or PostgreSQL would plan a prepared statement again for each one.
  const arrays = numbersUpTo(parameters).map((number) => `(SELECT $${number}::text::text[])`);
  const steps = `unnest(${arrays.join(", ")}) WITH ORDINALITY AS steps (${values.join(", ")}, place)`;
  return {
    values,
    // Every step is in this range, but it makes the planner expect one instead of ten. For ten, it would scan a new or
    // small table, and a prepared statement keeps that plan while the table grows.
    join: `JOIN ${steps} ON place BETWEEN 1 AND 1000`,
    columns: "steps.*,",
    order: "ORDER BY place",
    mayWrite: (table) => `EXISTS (SELECT FROM ${table} AS own WHERE own.key = value_1 FOR NO KEY UPDATE SKIP LOCKED)`,
  };
}

/** Returns a function that gives the SQL for `severalSteps` the parameters of several statements for `oneStep`. */
export function createCombiner(sql: string): (statements: Statement[]) => Statement {
  return (statements) => {
    const steps = statements.map(([, values]) => values);
    const arrays = (steps[0] as string[]).map((_, index) => toArrayLiteral(steps.map((step) => step[index] as string)));
    return [sql, arrays];
  };
}

/** Drivers differ in how they send an array, so it goes as text. */
function toArrayLiteral(elements: string[]): string {
  return `{${elements.map((element) => `"${element.replace(/["\\]/g, "\\$&")}"`).join(",")}}`;
}
