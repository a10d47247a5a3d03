// The rule: transaction() resolves only if its writes are committed or the callback called tx.rollback(). It never loses
// the callback's error, and `tx` never affects a later transaction.
import { inspect } from "node:util";
import type { Observation } from "./observe.ts";
import type { Ending } from "./table.ts";

export type Fault =
  | "the callback did not run once"
  | "the callback's error was lost"
  | "the callback's error was replaced"
  | "it resolved after a failure"
  | "it resolved without its writes"
  | "a harmless ending was rejected and rolled back"
  | "it rejected after a harmless commit"
  | "the writes were committed"
  | "a write was committed unguarded"
  | "the next transaction was affected"
  | "the late step was not refused"
  | "the late step was not ignored";

export function findFaults(ending: Ending, observed: Observation): Fault[] {
  const faults = [
    checkCallback(observed),
    checkOutcome(ending, observed),
    checkRows(ending, observed),
    checkLateStep(ending, observed),
  ];
  return faults.filter((fault) => fault !== undefined);
}

function checkCallback({ callbacks, call }: Observation): Fault | undefined {
  const [callback] = callbacks;
  if (callbacks.length !== 1) return "the callback did not run once";
  if (callback?.status !== "rejected") return undefined;
  if (call.status === "fulfilled") return "the callback's error was lost";
  return call.reason === callback.reason ? undefined : "the callback's error was replaced";
}

function checkOutcome({ expected }: Ending, { call, rows, confirmedWrites }: Observation): Fault | undefined {
  if (call.status === "rejected") {
    if (expected !== "commits" && expected !== "declines") return undefined;
    return rows.length ? "it rejected after a harmless commit" : "a harmless ending was rejected and rolled back";
  }

  if (expected === "fails") return "it resolved after a failure";
  if (expected === "declines" || expected === "rolls back") return undefined;
  return rows.length < confirmedWrites ? "it resolved without its writes" : undefined;
}

function checkRows({ expected }: Ending, { call, rows }: Observation): Fault | undefined {
  const mayCommit = expected === "commits" || expected === "commits or rejects";
  if (rows.length && !mayCommit) return "the writes were committed";
  if (rows.every(({ guarded }) => guarded)) return undefined;

  // The manual forbids the SQL that leads here, so it is enough that the error admits the write.
  return rejectsWith(call, /ran unguarded/) ? undefined : "a write was committed unguarded";
}

function checkLateStep({ late }: Ending, { lateStep, nextCall, nextRows }: Observation): Fault | undefined {
  if (nextCall.status === "rejected" || nextRows !== 2) return "the next transaction was affected";

  const isRefused = rejectsWith(lateStep, /transaction (has ended|(is |query )?already)/i);
  if (late?.expected === "refused" && !isRefused) return "the late step was not refused";
  if (late?.expected === "ignored" && lateStep?.status !== "fulfilled") return "the late step was not ignored";
  return undefined;
}

/** Also looks at the error's causes. */
function rejectsWith(result: PromiseSettledResult<unknown> | undefined, message: RegExp): boolean {
  return result?.status === "rejected" && message.test(inspect(result.reason));
}
