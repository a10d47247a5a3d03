import { writeFileSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tryCommand } from "../../support/processes/command.ts";
import { planOf } from "./planner/planner.ts";
import { simulate } from "./run.ts";
import { seedsOf } from "./runner/pool.ts";
import { checksOf } from "./runner/report.ts";
import { ClientClock } from "./world/clock.ts";
import { randomOf } from "./world/random.ts";
import { Timeline } from "./world/timeline.ts";

const MAIN = `${import.meta.dirname}/main.ts`;
const WITH_BUG = ["--import", `${import.meta.dirname}/runner/shortening.ts`, MAIN];

/** Runs Node.js, and returns its exit code and output. */
async function runScript(...args: string[]): Promise<{ code: number | null; output: string }> {
  const { code, stdout, stderr } = await tryCommand(process.execPath, args);
  return { code, output: `${stdout}${stderr}` };
}

test("a seed gives the same history regardless of earlier runs, recording or process", async () => {
  for (const seed of [1, 4, 12, 50, 113, 200, 281]) {
    const first = await simulate(planOf(seed), true);
    const unwritten = await simulate(planOf(seed));
    // A plan survives a JSON round trip.
    const second = await simulate(JSON.parse(JSON.stringify(planOf(seed))), true);
    expect(second.digest, `seed ${seed}`).toBe(first.digest);
    expect(unwritten.tally, `seed ${seed}`).toEqual(first.tally);
  }
  const { digest, lines } = await simulate(planOf(12), true);
  const { code, output } = await runScript(MAIN, "--seed", "12");
  expect(code).toBe(0);
  expect(output).toContain(lines.join("\n"));
  expect(output).toContain(digest.slice(0, 16));
});

test("a failing batch prints the options that replay its seeds", async () => {
  const options = "--regime broken --contended";
  const { output } = await runScript(...WITH_BUG, "--from", "1", "--seeds", "1", ...options.split(" "));
  expect(output).toContain(`npm run simulate -- ${options} --seed N`);
});

test("a failing seed shrinks to a smaller plan that reproduces the failure on its own", async () => {
  const { code, output } = await runScript(...WITH_BUG, "--seed", "3");
  expect(code).toBe(1);
  const [, invariant] = /breaks invariant (\d+)/.exec(output) ?? [];
  const [, before, after] = /shrunk from (\d+) parts to (\d+)/.exec(output) ?? [];
  expect(Number(after)).toBeLessThan(Number(before));
  expect(Number(after)).toBeLessThanOrEqual(8);
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-plan-"));
  const plan = join(folder.path, "plan.json");
  writeFileSync(plan, output.slice(output.indexOf("{\n"), output.indexOf("\n}\n") + 2));
  const again = await runScript(...WITH_BUG, "--plan", plan);
  expect(again.code).toBe(1);
  expect(again.output).toContain(`breaks invariant ${invariant}`);
});

test("seeds are split across processes, and the report lists failures and missing coverage", async () => {
  const { code, output } = await runScript(MAIN, "--seeds", "12");
  expect(output).toMatch(/^12 seeds in /m);
  expect(output).toMatch(/^ok {3}kept {4}1 /m);
  // Twelve seeds are too few to cover every fault and branch.
  expect(output).toMatch(/^FAIL each of .* but never: /m);
  expect(code).toBe(1);
  const range = { from: 3, to: 12, regime: undefined, stores: [1], of: 2 };
  expect([0, 1].map((at) => [...seedsOf({ ...range, at })])).toEqual([
    [3, 4, 7, 8, 11],
    [5, 6, 9, 10],
  ]);
  const failed = checksOf(
    { seeds: 9, failed: [{ seed: 4, regime: "kept", invariant: 5, text: "" }], tally: {} },
    1,
    "kept",
  );
  expect(failed.filter(({ ok }) => !ok).map(({ text }) => text)).toEqual([expect.stringMatching(/^kept {4}5 /)]);
});

test.each([
  [["--seed", "many"], "--seed takes a whole number"],
  [["--stores", "1,3"], "cannot combine"],
  [["--seats", "3"], "--seats"],
])("rejects the arguments %j", async (args, message) => {
  const { code, output } = await runScript(MAIN, ...args);
  expect(code).not.toBe(0);
  expect(output).toContain(message);
});

test.each([
  ["both", 300, 300, 300],
  ["wall", 400, 300, 400],
  ["none", 400, 300, 300],
] as const)("timers follow the monotonic clock during a pause that is seen by %s", async (seenBy, at, mono, wall) => {
  const timeline = new Timeline();
  const clock = new ClientClock(timeline, { start: 100, offset: 0, rate: 1, late: 0, frozen: false }, randomOf("test"));
  const { face } = clock;
  const began = [0, face.monotonic(), face.now()];
  let fired: number[] = [];
  face.timer(300, () => {
    fired = [timeline.now, face.monotonic(), face.now()];
  });
  timeline.after(200, () => clock.pause(100, seenBy, () => {}));
  await timeline.run(1000);
  expect(fired.map((time, index) => time - (began[index] as number))).toEqual([at, mono, wall]);
});
