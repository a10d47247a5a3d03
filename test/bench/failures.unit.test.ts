import { expect, test } from "vitest";
import type { Contender } from "../../bench/contenders/contender.ts";
import { failuresOf, interleave } from "../../bench/support/interleave.ts";
import { drawSection } from "../../bench/support/report.ts";
import { compare } from "../../bench/workloads/batches.ts";
import { uncontendedBatch } from "../../bench/workloads/uncontended.ts";

const rowOf = (report: string, name: string) => report.split("\n").find((line) => line.startsWith(`| ${name}`));

/** A contender without a server. `shouldFail` gets the number of each acquisition, starting at 1. */
function fakeContender(name: string, shouldFail: (call: number) => boolean): Contender {
  let calls = 0;
  async function acquire() {
    calls++;
    if (shouldFail(calls)) throw new Error("connection reset");
    return async () => {};
  }
  return { name, protocol: "TCP", open: async () => ({ acquire, close: async () => {} }) };
}

async function reportWith(flaky: Contender): Promise<string> {
  const context = { progress() {}, scale: 1, only: "", quick: false, peers: false };
  const section = await compare(context, {
    title: "Uncontended",
    notes: [],
    contenders: [fakeContender("reliable", () => false), flaky],
    baseline: "reliable",
    rounds: 90,
    cycles: 1,
    address: { port: 0 },
    batch: uncontendedBatch,
    count: (work) => work().then(() => 2),
  });
  return drawSection(section);
}

test("a contender that fails 90% of its rounds does not get a clean row", async () => {
  // The first two calls come before the rounds, to count requests.
  const report = await reportWith(fakeContender("flaky", (call) => call > 2 && call % 10 !== 0));

  expect(rowOf(report, "flaky")).toContain("FAILED");
  expect(rowOf(report, "reliable")).not.toContain("FAILED");
  expect(report).toMatch(/flaky.*90 of 100.*connection reset/);
});

test("a failure before the first round ends the comparison", async () => {
  await expect(reportWith(fakeContender("flaky", (call) => call === 2))).rejects.toThrow("connection reset");
});

test("a row that combines several tasks is marked if one fails, even without an error message", async () => {
  const tasks = [
    { name: "library, ESM", row: "library", runRound: async () => ({ ms: 1 }) },
    { name: "library, CommonJS", row: "library", runRound: () => Promise.reject(new Error()) },
  ];
  const failures = failuresOf(await interleave(tasks, { rounds: 1, warmUp: 0 }));

  const report = drawSection({ title: "Cold start", notes: [], head: ["contender"], rows: [["library"]], failures });
  expect(rowOf(report, "library")).toContain("FAILED");
});
