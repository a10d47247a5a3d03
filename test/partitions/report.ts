// Turns checked histories into text.
import type { Event } from "./checker/events.ts";
import { type Finding, KINDS } from "./checker/findings.ts";
import type { Call, History } from "./checker/history.ts";
import { recoveriesIn } from "./checker/progress.ts";
import type { JudgedFinding, Verdict } from "./checker/verdict.ts";
import { faultsFor } from "./faults.ts";
import { commandFor, type Run } from "./options.ts";
import { QUIET } from "./quiet-lock.ts";
import { setupNamed } from "./setups/all.ts";

/** A run that has been recorded and checked. */
export interface Checked {
  run: Run;
  history: History;
  verdict: Verdict;
}

/** How many findings a failure shows. The history's folder has all of them. */
const MAX_SHOWN = 10;

const secondsInto = (history: History, at: number): string => `${((at - history.startedAt) / 1000).toFixed(3)} s`;

/** Describes a finding, and every step of the calls involved. */
export function describeFinding({ kind, at, calls, detail, excuse }: JudgedFinding, history: History): string {
  const headline = `${kind} at ${secondsInto(history, at)}: ${KINDS[kind]}${detail ? ` (${detail})` : ""}`;
  const involved = history.calls.filter(({ id }) => calls.includes(id));
  const excused = excuse ? [`  Allowed by ${excuse.link}`] : [];
  return [headline, ...excused, ...involved.map((call) => describeCall(call, history))].join("\n");
}

function describeCall(call: Call, history: History): string {
  const { id, operation, names, options, target, startedAt, grant, valid, lost, done, released, return: result } = call;
  const time = (at: number) => secondsInto(history, at);
  const step = (event: Event | undefined, text: string) => (event ? [`    ${time(event.at)}  ${text}`] : []);

  return [
    `  ${id}: ${operation} ${names.join(", ")} ${JSON.stringify(target ?? options)}`,
    `    ${time(startedAt)}  called`,
    ...step(grant, `granted, with fencing token ${grant?.fence}`),
    ...step(valid, `valid until ${time(valid?.until ?? 0)}`),
    ...step(lost, `lost (${lost?.reason})`),
    ...step(done, "finished its work"),
    ...step(released, "released"),
    ...step(
      result,
      result?.error ? `rejected: ${result.error.message}` : `resolved to ${JSON.stringify(result?.value)}`,
    ),
  ].join("\n");
}

export function describeFailure({ run, history, verdict }: Checked, { isControl }: { isControl?: boolean }): string {
  const shown = verdict.unexpected.slice(0, MAX_SHOWN).map((finding) => describeFinding(finding, history));
  const reasons = isControl ? ["The checker found no violation, although this control can lose a lock."] : shown;
  return [`${run.setup} failed.`, ...reasons, howToRepeat(run)].join("\n\n");
}

export const howToRepeat = (run: Run): string =>
  `The history, all findings and the logs are in ${run.folder}\nTo repeat it: ${commandFor(run)}`;

/** Names the kinds of fault that apply to the run's setup, but that it never drew. */
export function describeMissedFaults({ run, history }: Checked): string {
  const missed = new Set(faultsFor(setupNamed(run.setup)));
  for (const { fault } of history.eventsOf("fault")) missed.delete(fault);

  if (missed.size === 0) return `${run.setup} injected every kind of fault.`;
  return `${run.setup} did not inject: ${[...missed].join(", ")}`;
}

function countByKind(findings: readonly Finding[]): string {
  const kinds = [...new Set(findings.map(({ kind }) => kind))];
  return kinds.map((kind) => `${findings.filter((finding) => finding.kind === kind).length} ${kind}`).join(", ");
}

const endedInOutage = ({ options, grant, return: result }: Call): boolean =>
  !!options.maxOutage && !grant && result?.error?.code === "BACKEND";

const removedQuietHolder = ({ operation, names: [name = ""], return: result }: Call): boolean =>
  operation === "force" && name.startsWith(QUIET) && result?.value === true;

function totalsOf({ run, history, verdict }: Checked): Record<string, string | number> {
  // The first recovery is the start.
  const recoveries = recoveriesIn(history).slice(1);
  return {
    setup: run.setup,
    seed: run.seed,
    result: verdict.passed ? "ok" : "FAIL",
    faults: history.eventsOf("fault").length,
    calls: history.calls.length,
    leases: history.leases.length,
    "cron runs": history.leases.filter(({ options }) => options.minHold).length,
    terms: history.leases.filter(({ operation }) => operation === "term").length,
    "maxOutage errors": history.calls.filter(endedInOutage).length,
    "quiet forced releases": history.calls.filter(removedQuietHolder).length,
    transfers: history.eventsOf("transfer").filter(({ outcome }) => outcome === "committed").length,
    "stale writes": history.eventsOf("write").filter(({ isAccepted }) => !isAccepted).length,
    violations: verdict.violations.length,
    recovery: `${Math.round(Math.max(0, ...recoveries.map(({ took }) => took)) / 1000)} s`,
    findings: countByKind(verdict.findings),
  };
}

export function tableOfTotals(checked: readonly Checked[]): string {
  const totals = checked.map(totalsOf);
  const head = Object.keys(totals[0] ?? {});
  const rows = [head, ...totals.map((row) => Object.values(row).map(String))];

  const widths = head.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const line = (row: string[]) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ");
  return rows.map((row) => line(row).trimEnd()).join("\n");
}
