// Runs the same suite in every runtime of list.ts, two at a time, and prints a line for each.
// Positional arguments select runtimes, and `--write` updates the table in test/package/runtimes/README.md instead. With
// HOLDFAST_LONG=1, each runtime runs every test that it supports.
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { compileProject } from "./compile.ts";
import { launch } from "./launch.ts";
import { groupsOf, nameOf, RUNTIMES, type Runtime, shortOf } from "./list.ts";
import type { Group, Report } from "./suite/environment.ts";
import { tableIsCurrent, writeTable } from "./table.ts";

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean" } },
  allowPositionals: true,
});

// Signals do not reach the runtimes' process groups, so exit and let the handlers in launch.ts kill them.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

const total = { passed: 0, failed: 0 };
/** For each group and its short form, the names of the tests in the first runtime that ran it. */
const first = new Map<string, string>();

interface Verdict {
  version: string;
  passed: number;
  failed: number;
  groups: Map<Group, number>;
  failures: string[];
}

/** Checks a report: each group must have run, with the same tests as in the other runtimes. */
function judge(runtime: Runtime, { version, results }: Report): Verdict {
  const failures = results.flatMap(({ group, name, error }) => (error ? [`${group} > ${name}\n${error}`] : []));
  const groups = new Map<Group, number>();
  let passed = 0;
  for (const { group, error } of results) {
    if (error) continue;
    passed++;
    groups.set(group, (groups.get(group) ?? 0) + 1);
  }
  if (!version.startsWith(runtime.version ?? "")) {
    failures.push(`it is version ${version}, and the list says ${runtime.version}`);
  }
  for (const group of groupsOf(runtime)) {
    const names = results.filter((result) => result.group === group).map(({ name }) => name);
    if (names.length === 0) failures.push(`${group}: no test was run`);
    if (group === "features") continue;
    const all = names.sort().join("\n");
    const form = shortOf(runtime).includes(group) ? `${group}, short` : group;
    if (!first.has(form)) first.set(form, all);
    if (first.get(form) !== all) failures.push(`${group}: not the same tests as in the runtime that was first`);
  }
  return { version, passed, failed: failures.length, groups, failures };
}

function print(runtime: Runtime, { version, passed, failed, groups, failures }: Verdict, seconds: number): void {
  const name = `${nameOf(runtime, version || undefined)}, ${runtime.package}`;
  const counts = groupsOf(runtime)
    .map((group) => `${group} ${groups.get(group) ?? 0}`)
    .join(", ");
  console.log(
    `${failed ? "FAIL" : "ok  "} ${name.padEnd(62)} ${passed} passed, ${failed} failed  ${seconds.toFixed(0).padStart(3)} s  ${counts}`,
  );
  for (const failure of failures.slice(0, 20)) console.log(failure.replace(/^/gm, "     "));
  if (failures.length > 20) console.log(`     and ${failures.length - 20} more`);
  total.passed += passed;
  total.failed += failed;
}

async function runOne(runtime: Runtime, project: string): Promise<void> {
  const started = performance.now();
  const verdict = await launch(runtime, project).then(
    (report) => judge(runtime, report),
    (error: Error): Verdict => ({ version: "", passed: 0, failed: 1, groups: new Map(), failures: [error.message] }),
  );
  print(runtime, verdict, (performance.now() - started) / 1000);
}

async function runAll(runtimes: Runtime[]): Promise<void> {
  // Deno checks read permissions against real paths.
  const project = realpathSync(mkdtempSync(join(tmpdir(), "holdfast-matrix-")));
  try {
    await compileProject(project);
    const queue = [...runtimes];
    const worker = async () => {
      for (let next = queue.shift(); next; next = queue.shift()) await runOne(next, project);
    };
    // Two at a time, because their tests spend most of their time waiting.
    await Promise.all([worker(), worker()]);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}

if (values.write) {
  writeTable();
} else {
  const chosen = RUNTIMES.filter(
    (runtime) =>
      positionals.length === 0 ||
      positionals.some((one) => `${nameOf(runtime)}, ${runtime.package}`.toLowerCase().startsWith(one.toLowerCase())),
  );
  await runAll(chosen);
  const current = tableIsCurrent();
  total[current ? "passed" : "failed"]++;
  if (!current)
    console.log(
      "FAIL test/package/runtimes/README.md: its table is not that of this list: node test/package/runtimes/run.ts --write",
    );
  if (chosen.length === 0) total.failed++;
  console.log(`runtimes: ${total.passed} passed, ${total.failed} failed`);
  process.exitCode = total.failed > 0 ? 1 : 0;
}
