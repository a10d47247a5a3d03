// The simulation step of `npm test -- core`: runs the chosen seeds in one process. `--report FILE` writes the
// counts as JSON.
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { chosenWorlds, planOfOptions } from "./chosen.ts";
import { add, type Sum, sumOf } from "./runner/batch.ts";
import { checksOf } from "./runner/report.ts";

const { values } = parseArgs({ options: { report: { type: "string" } } });

Error.stackTraceLimit = 0;
const single: Sum = { seeds: 0, failed: [], tally: {} };
const quorum: Sum = { seeds: 0, failed: [], tally: {} };
const notes: string[] = [];
for (const world of chosenWorlds()) {
  const plan = planOfOptions(world);
  const sum = await sumOf(plan);
  add(plan.servers.length > 1 ? quorum : single, sum);
  for (const { invariant } of sum.failed) notes.push(`invariant ${invariant} breaks in: npm run simulate -- ${world}`);
}

const counts = { passed: 0, failed: 0 };
for (const [title, sum, servers] of [
  ["one Redis", single, 1],
  ["a quorum", quorum, 5],
] as const) {
  console.log(`${sum.seeds} runs with ${title}`);
  for (const { text, ok } of checksOf(sum, servers)) {
    counts[ok ? "passed" : "failed"]++;
    if (!ok) console.log(`FAIL ${text}`);
  }
}
if (counts.failed && !notes.length) notes.push("choose the runs again: node test/protocol/simulation/choose.ts");
if (values.report) writeFileSync(values.report, JSON.stringify({ ...counts, notes: notes.slice(0, 20) }));
else for (const note of notes) console.log(note);
process.exitCode = notes.length ? 1 : 0;
