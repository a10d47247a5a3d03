// `npm run test:partitions` records a history on each setup under real faults, and checks it against the manual. See
// test/partitions/README.md.
import { once } from "node:events";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { judge } from "./checker/verdict.ts";
import { RECOVERY_TIMEOUT } from "./deployment.ts";
import { readHistory } from "./journal.ts";
import { type Run, readOptions, USAGE } from "./options.ts";
import {
  type Checked,
  describeFailure,
  describeFinding,
  describeMissedFaults,
  howToRepeat,
  tableOfTotals,
} from "./report.ts";
import { missingFor } from "./requirements.ts";
import { startInSandbox } from "./sandbox.ts";
import { setupNamed } from "./setups/all.ts";

/** How much longer than its `seconds` a run may take: the start, the first and last recoveries, and the last faults. */
const MAX_OVERTIME = 4 * RECOVERY_TIMEOUT;

function stop(message: string): never {
  console.error(message);
  process.exit(2);
}

function optionsOrStop(): ReturnType<typeof readOptions> {
  try {
    return readOptions(process.argv.slice(2));
  } catch (error) {
    stop(`${(error as Error).message}\n\n${USAGE}`);
  }
}

/** Resolves to whether the run ended normally. */
async function record(run: Run): Promise<boolean> {
  rmSync(run.folder, { recursive: true, force: true });
  mkdirSync(run.folder, { recursive: true });

  const sandbox = startInSandbox([process.execPath, join(import.meta.dirname, "record.ts"), JSON.stringify(run)]);
  const limit = setTimeout(() => sandbox.kill("SIGKILL"), run.seconds * 1000 + MAX_OVERTIME);
  const [code] = await once(sandbox, "exit");
  clearTimeout(limit);
  return code === 0;
}

function checkRun(run: Run): Checked {
  const history = readHistory(run.folder);
  const verdict = judge(history, setupNamed(run.setup));

  const descriptions = verdict.findings.map((finding) => `${describeFinding(finding, history)}\n\n`);
  writeFileSync(join(run.folder, "findings.txt"), descriptions.join(""));
  return { run, history, verdict };
}

const { runs, recheck, help } = optionsOrStop();
if (help) {
  console.log(USAGE);
  process.exit(0);
}

const missing = recheck
  ? runs.filter(({ folder }) => !existsSync(folder)).map(({ folder }) => `There is no history in ${folder}.`)
  : await missingFor(runs.map(({ setup }) => setupNamed(setup)));
if (missing.length > 0) stop(missing.join("\n"));

const checked: Checked[] = [];
const failures: string[] = [];
for (const run of runs) {
  const isRecorded = recheck || (await record(run));
  if (!isRecorded) {
    failures.push(`${run.setup} crashed or ran out of time.\n\n${howToRepeat(run)}`);
    continue;
  }

  const result = checkRun(run);
  checked.push(result);
  if (!result.verdict.passed) failures.push(describeFailure(result, setupNamed(run.setup)));
}

const missedFaults = checked.map(describeMissedFaults).join("\n");
const summary = `${runs.length - failures.length} passed, ${failures.length} failed`;
for (const section of [...failures, tableOfTotals(checked), missedFaults, summary]) console.log(`\n${section}`);
process.exitCode = failures.length > 0 ? 1 : 0;
