import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "./processes/command.ts";

const ROOT = join(import.meta.dirname, "../..");

/** A busy machine rarely stalls a process twice for so long, and the test times out without the stalls. */
const PROBE = `test("stalls", async () => {
  for (let stalls = 0; stalls < 2; ) {
    const startedAt = performance.now();
    await new Promise((resolve) => setTimeout(resolve, 1));
    if (performance.now() - startedAt > 550) stalls++;
  }
}, 30_000);`;

test("PAUSE_EVERY_MS pauses the process of a test repeatedly", async () => {
  const project = await mkdtemp(join(tmpdir(), "holdfast-pauses-"));
  onTestFinished(() => rm(project, { recursive: true }));
  await mkdir(join(project, "test/core"), { recursive: true });
  await writeFile(join(project, "test/core/probe.unit.test.ts"), PROBE);

  const vitest = [join(ROOT, "node_modules/vitest/vitest.mjs"), "run", "--config", join(ROOT, "vitest.config.ts")];
  const options = ["--root", project, "--globals", "--reporter=json", "--outputFile=report.json"];
  const env = { ...process.env, PAUSE_EVERY_MS: "200" };
  await runCommand(process.execPath, [...vitest, ...options], { cwd: project, env });

  expect(JSON.parse(await readFile(join(project, "report.json"), "utf8"))).toMatchObject({ numPassedTests: 1 });
});
