/** Checks that the examples do their job with twenty concurrent callers, each acting as one application instance. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { blocksOf, pages } from "../../support/docs/markdown.ts";
import { programOf, runPrograms } from "./programs.ts";

const folder = mkdtempSync(join(tmpdir(), "holdfast-twenty-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** For each page, the work that its examples do under a lock. */
const ONCE: Record<string, RegExp> = {
  "docs/tasks/fencing.md": /\breceipts\.get\(/,
  "docs/tasks/cache.md": /\b(?:fetchRates|sendMail)\(/,
  "docs/tasks/cron.md": /\bcontroller\.scheduledTime\b/,
};

async function byTwenty(page: string, work: RegExp) {
  const samples = pages()
    .flatMap(blocksOf)
    .filter((sample) => sample.page === page && sample.runnable && work.test(sample.code));
  expect(samples).not.toEqual([]);
  const programs = await Promise.all(samples.map((sample) => programOf(sample, folder)));
  const { ended } = await runPrograms(programs, 20);
  return programs.map(([name]) => ({ name, ...ended[name] }));
}

test.concurrent.each(Object.entries(ONCE))(
  "%s: the work is done once, and every caller succeeds",
  async (page, work) => {
    for (const { name, how, calls = {} } of await byTwenty(page, work)) {
      expect(how, name).toBe("ran");
      expect(Object.values(calls), name).toEqual([{ times: 1, atOnce: 1 }]);
    }
  },
);

test.concurrent("docs/tasks/take-turns.md: callers that arrive during the job take turns", async () => {
  const [job] = await byTwenty("docs/tasks/take-turns.md", /\bimportBatch\(/);
  expect(job).toMatchObject({ how: "ran", calls: { importBatch: { atOnce: 1, times: 40 } } });
});
