import { adviceFor } from "../connect/advice.ts";
import { redactForeignText, type Server } from "../connect/servers.ts";
import { errorText } from "../errors.ts";
import { type Examination, type Finding, unreachableResult } from "./findings.ts";
import { runTrial, type TrialBackend } from "./trial.ts";

/**
 * Some checks, and the name and status of the finding that replaces theirs if the server rejects one of them. `run`
 * gets the findings so far, and can add those that must be reported even if it fails later.
 */
type CheckStep = [check: string, status: Finding["status"], run: (findings: Finding[]) => Promise<Finding[]>];

/**
 * Runs the steps until the connection fails. A rejected request does not stop them, because locks may work although a
 * compatible database lacks a catalog, or the user may not read it.
 */
export async function examineDatabase(
  server: Server,
  isServerError: (error: unknown) => boolean,
  steps: readonly CheckStep[],
): Promise<Examination> {
  const findings: Finding[] = [];
  for (const [check, status, run] of steps) {
    try {
      findings.push(...(await run(findings)));
    } catch (error) {
      const reason = errorText(error as Error);
      const quoted = redactForeignText(reason, [server]);
      if (!isServerError(error)) {
        const found = `the server stopped responding during the checks: ${quoted}`;
        return unreachableResult(found, adviceFor(reason, server), findings);
      }
      findings.push({ check, status, found: `could not be checked: ${quoted}` });
    }
  }
  return { reachable: true, findings };
}

/** Acquires test locks, unless a check has failed or there is another `reason` to skip them. */
export async function tryLocks(
  earlier: readonly Finding[],
  reason: string | undefined,
  { isServerError, ...backend }: TrialBackend & { isServerError(error: unknown): boolean },
): Promise<Finding[]> {
  const isAlreadyReported = earlier.some(({ check }) => check === "locks");
  if (isAlreadyReported) return [];

  const skipped = earlier.some(({ status }) => status === "fail") ? "because of the failure above" : reason;
  if (skipped) return [{ check: "locks", status: "note", found: `no test lock was acquired, ${skipped}` }];

  // If the server rejects writes, the test lock's error says so more clearly.
  const ignoreRejection = (error: unknown) => (isServerError(error) ? undefined : Promise.reject(error));
  return runTrial({ ...backend, cleanUp: (...keys) => backend.cleanUp(...keys).catch(ignoreRejection) });
}

/** The only finding for a table of the application, which `doctor` must neither change nor advise changing. */
export function notALockTableFinding(name: string): Finding {
  return {
    check: "locks",
    status: "fail",
    found: `${name} lacks the columns of a lock table`,
    advice: 'Give the locks another table, with --table and the "table" option',
  };
}
