import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { queueWorld } from "../support/queue.ts";
import { headingsOf, pages, read, root, tableUnder } from "./markdown.ts";

const headings = new Map<string, ReturnType<typeof headingsOf>>();
function leadsSomewhere(target: string, anchor: string | undefined): boolean {
  if (!existsSync(join(root, target))) return false;
  if (!anchor) return true;
  if (!headings.has(target)) headings.set(target, headingsOf(read(target)));
  return headings.get(target)?.has(anchor) ?? false;
}

test("every relative link resolves", () => {
  const broken = pages().flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)].flatMap(([link, file = "", anchor]) => {
      const target = file ? join(dirname(path), file) : path;
      return leadsSomewhere(target, anchor) ? [] : [`${path}: ${link}`];
    }),
  );
  expect(broken).toEqual([]);
});

test("the README links to every page", () => {
  const readme = read("README.md");
  const lost = pages().filter(({ path }) => path !== "README.md" && !readme.includes(`](${path}`));
  expect(lost.map(({ path }) => path)).toEqual([]);
});

test("the README's figures match the benchmark and cost pages", () => {
  const [bench, cost] = [read("docs/bench.md"), read("docs/cost.md")];
  const cell = (page: string, heading: string, row: string, column: number) =>
    tableUnder(page, heading).find(([first]) => first === row)?.[column];
  const alone = (row: string) => cell(bench, "A lock that nobody else wants", row, 1);
  const random = (row: string) => cell(bench, "Callers at random", row, 2);
  const billed = (row: string) => cell(cost, "What a call costs", row, 2);
  expect(read("README.md")).toContain(`wait ${random("holdfast")} ms, with redlock ${random("redlock")} ms`);
  const [, figures] = /^## Figures\n\n(.*)$/m.exec(read("README.md")) ?? [];
  expect(figures).toContain(
    `takes 2 requests and ${alone("`request`")} ms; the two bare commands take ${alone("bare commands")} ms`,
  );
  expect(figures).toContain(
    `costs ${billed("`request`, or `acquire` and its release")} billed commands, ${billed("the same, `fence: false`")} with \`fence: false\``,
  );
});

test.each(["a free lock", "a lock acquired from the wait queue"])(
  "%s survives a blocked event loop for as long as docs/concepts.md says",
  async (lock) => {
    const [, seconds] = /within 50 ms, that is ([\d.]+) seconds/.exec(read("docs/concepts.md")) ?? [];
    expect(Number(seconds)).toBeGreaterThan(19);
    for (const begin of [0, 5000, 9999, 10_000, 14_000, 19_999]) {
      const { clock, process } = await queueWorld("listening together", { fair: undefined, ttl: "30s" });
      const holder = lock === "a free lock" ? undefined : await process().locks.acquire("job");
      const { locks, network } = process();
      const call = locks.acquire("job", { renew: true });
      await clock.advance(500);
      await holder?.release();
      const lease = await clock.runUntilSettled(call);
      network.treat = () => ({ arrives: 25, answers: 25 });
      await clock.advance(begin);
      clock.block(Number(seconds) * 1000);
      await clock.advance(100);
      expect(lease.held, `after ${begin} ms`).toBe(true);
    }
  },
);
