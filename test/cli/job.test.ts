import { createLocks, type Locks } from "holdfast";
import { lastRun, runScheduled } from "holdfast/cron";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import { beforeAll, expect, inject, test, vi } from "vitest";
import { closedLater, fresh, HERE, ownRedis, PREFIX, runInSharedProcess, startsProcesses } from "./support.ts";

startsProcesses();

const HOUR = 3_600_000;
/** The daily job was last due two to three hours ago. */
const LATEST = (Math.floor(Date.now() / HOUR) - 2) * HOUR;
const CRON = `0 ${new Date(LATEST).getUTCHours()} * * *`;

const dueAt = (days: number) => new Date(LATEST + days * 24 * HOUR);
const formatDue = (days: number) => dueAt(days).toISOString().replace(".000", "");
const job = (name: string, ...flags: string[]) => runInSharedProcess([...HERE, "job", name, "--cron", CRON, ...flags]);

let application: Locks;

beforeAll(() => {
  const redis = new Redis(inject("redisUrl"));
  closedLater({ close: () => redis.disconnect() });
  application = createLocks(ioredis(redis, { wakeups: false }), { prefix: PREFIX, owner: "web\n1" });
});

/** Returns the name of a job that has finished two days ago, and has failed on this day. */
async function failOn(day: number): Promise<string> {
  const name = fresh();
  await runScheduled(application, name, { at: dueAt(-2) }, () => {});
  await runScheduled(application, name, { at: dueAt(day) }, () => Promise.reject(new Error("no"))).catch(() => {});
  return name;
}

test("an overdue job exits with 1, and has a row for each due time", async () => {
  const { code, stdout, stderr } = await job(await failOn(-1));

  expect([code, stderr]).toEqual([1, expect.stringContaining("is overdue")]);
  expect(stdout.trimEnd().split("\n").slice(1)).toEqual([
    expect.stringMatching(`^${formatDue(0)} +missed +- +- +-$`),
    expect.stringMatching(`^${formatDue(-1)} +failed +\\S+Z +\\S+Z +web\\S+1$`),
    expect.stringMatching(`^${formatDue(-2)} +finished +\\S+Z +\\S+Z +-$`),
  ]);
});

test("--json has times in epoch milliseconds, and --grace tolerates a failure", async () => {
  const name = await failOn(-1);
  const time = expect.any(Number);
  const empty = { startedAt: null, finishedAt: null, failedAt: null, owner: null };

  const { code, stdout } = await job(name, "--json", "--grace", "36h");

  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toEqual({
    name,
    overdue: false,
    runs: [
      { ...empty, at: LATEST, state: "missed" },
      { ...empty, at: +dueAt(-1), state: "failed", startedAt: time, failedAt: time, owner: "web\n1" },
      { ...empty, at: +dueAt(-2), state: "finished", startedAt: time, finishedAt: time },
    ],
  });
});

test("a job without a history is overdue in its time zone, and the CLI says where it has looked", async () => {
  const { code, stdout, stderr } = await job(fresh(), "--time-zone", "Asia/Kathmandu");

  expect([code, stderr]).toEqual([1, expect.stringContaining(PREFIX)]);
  expect(stdout).toMatch(/:15:00Z +unknown/);
});

test.for([
  { row: "failed", prepare: () => failOn(0) },
  { row: "missed", prepare: () => failOn(-1) },
  { row: "unknown", prepare: async () => fresh() },
])("--mark-done ends the alert for a $row run, which then counts as finished", async ({ prepare }) => {
  const name = await prepare();

  expect(await job(name, "--mark-done", formatDue(0))).toMatchObject({ code: 0 });

  expect(await job(name)).toMatchObject({ code: 0 });
  expect(await runScheduled(application, name, { at: dueAt(0), repeatable: true }, vi.fn())).toBe(false);
});

test.for([formatDue(-1), formatDue(1), "today", ""])("--mark-done refuses %j, and names the first row", async (due) => {
  const name = await failOn(-1);

  expect(await job(name, "--mark-done", due)).toMatchObject({ code: 2, stderr: expect.stringContaining(formatDue(0)) });

  expect(await lastRun(application, name)).toMatchObject({ at: dueAt(-1), finishedAt: undefined });
});

test.for([0, -1])("--mark-done refuses while the run of day %i is in progress", async (day) => {
  const name = fresh();

  await runScheduled(application, name, { at: dueAt(day) }, async () => {
    const refusal = await job(name, "--mark-done", formatDue(0));
    expect(refusal).toMatchObject({ code: 2, stderr: expect.stringContaining("in progress") });
  });
});

test("--mark-done works on a quorum with a short --max-ttl", async () => {
  const servers = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
  const flags = [...servers.flatMap(({ url }) => ["--redis", url]), "--max-ttl", "2s"];

  const marked = await runInSharedProcess([...flags, "job", "x", "--cron", CRON, "--mark-done", formatDue(0)]);

  expect(marked).toMatchObject({ code: 0, stdout: expect.stringContaining("finished") });
});

test.for([
  ["--cron", "daily"],
  ["--time-zone", "Berlin"],
  ["--grace", "60"],
  ["--grace", "40d"],
  ["--grace", ""],
] as const)("%s %j is a usage error", async ([flag, value]) => {
  expect(await job(fresh(), flag, value)).toMatchObject({ code: 2, stderr: expect.stringContaining(flag) });
});
