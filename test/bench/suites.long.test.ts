import { beforeAll, describe, expect, test } from "vitest";
import { busySuite } from "../../bench/busy/suite.ts";
import { databaseSuite } from "../../bench/database/suite.ts";
import { OURS } from "../../bench/losses/libraries.ts";
import { lossesSuite } from "../../bench/losses/suite.ts";
import { overloadSuite } from "../../bench/overload/suite.ts";
import { WORKLOADS } from "../../bench/suites.ts";
import type { RunContext, Section } from "../../bench/support/suite.ts";

/** The smallest run that shows that the benchmarks work, without other libraries. Tests check counts, not times. */
const context: RunContext = { progress() {}, scale: 1, only: "", quick: true, peers: false };

describe("every workload runs", () => {
  /** Each section by its title, and the last one of a suite also by the suite's name. */
  const shown = new Map<string, Section>();
  beforeAll(async () => {
    await Promise.all(
      WORKLOADS.map(async (suite) => {
        for await (const section of suite.run(context)) shown.set(suite.name, section).set(section.title, section);
      }),
    );
  }, 120_000);

  const column = (suite: string, title: string): Record<string, number> => {
    const { head, rows } = shown.get(suite)!;
    return Object.fromEntries(rows.map((row) => [row[0], Number(row[head.indexOf(title)])]));
  };

  test.for(WORKLOADS.map(({ name }) => name))("%s: no failures and no overlapping holders", (name) => {
    const { rows, failures } = shown.get(name)!;
    expect(rows.some(([first]) => first?.startsWith("holdfast"))).toBe(true);
    expect(failures).toEqual([]);
  });

  test.for(["uncontended", "names"])("%s: a cycle takes two requests, like the raw commands", (name) => {
    expect(column(name, "requests per cycle")).toMatchObject({
      "raw SET NX PX, EVALSHA": 2,
      holdfast: 2,
      "holdfast, fence: false": 2,
    });
  });

  test("multi-key: 500 names take one script, and a read and a release each", () => {
    expect(column("multi-key", "requests per cycle")).toEqual({ holdfast: 1001 });
  });

  test("multi-key: an order of 24 seats takes two HTTP requests", () => {
    expect(column("One order of 24 seats", "HTTP requests per order")["holdfast, over REST"]).toBe(2);
  });

  test("multi-key: overlapping orders never share a seat", () => {
    expect(shown.get("60 overlapping orders of 2 to 24 seats")?.failures).toEqual([]);
  });

  test.for(["processes", "rest"])("%s: an acquisition takes at least one request", (name) => {
    expect(column(name, "requests per acquisition")["holdfast, request"]).toBeGreaterThanOrEqual(1);
  });

  test("waiters: measures the requests and the server CPU time per handover", () => {
    expect(column("waiters", "requests per handover, 4")["holdfast, request"]).toBeGreaterThanOrEqual(1);
    expect(column("waiters", "Redis CPU µs, 4")["holdfast, request"]).toBeGreaterThan(0);
  });

  test("isolate: counts the bytes of a lock, which grow with its scripts", () => {
    const bytes = column("isolate", "bytes: lock");
    expect(bytes["holdfast, request, fence: false"]).toBeGreaterThan(0);
    expect(bytes["holdfast, request"]).toBeGreaterThan(bytes["holdfast, request, fence: false"]!);
    expect(bytes["holdfast, request, fair: true"]).toBeGreaterThan(bytes["holdfast, request"]!);
  });

  test("isolate: reports the CPU time of workerd on Linux", () => {
    const cpu = column("isolate", "CPU: first request")["holdfast, request"];
    expect(Number.isFinite(cpu)).toBe(process.platform === "linux");
  });
});

test("the busy server serves every request, on each database and over REST", { timeout: 600_000 }, async () => {
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  const rates: number[] = [];

  for await (const { rows, failures } of busySuite.run(context)) {
    expect(failures).toEqual([]);
    rates.push(Number.parseFloat(rows[0]?.[1] ?? ""));
  }

  expect(rates.map((rate) => rate > 0)).toEqual(Array(8).fill(true));
});

test("every database workload runs at both latencies, with fsync and without failures", async () => {
  const titles: string[] = [];
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  for await (const { title, notes, rows, failures } of databaseSuite.run(context)) {
    titles.push(title);
    expect(notes.join("\n")).toContain("fsync on");
    expect(failures).toEqual([]);
    for (const [name, time = ""] of rows) expect(Number.parseFloat(time), `${title}: ${name}`).toBeGreaterThan(0);
    if (!title.startsWith("An uncontended")) continue;
    const trips = Object.fromEntries(rows.map((row) => [row[0], Number(row.at(-1))]));
    expect(trips).toMatchObject({
      "holdfast, pg": 2,
      "holdfast, Redis": 2,
      "holdfast, MySQL": 4,
      "holdfast, MongoDB": 3,
    });
  }
  expect(titles).toHaveLength(6);
});

/** Runs one round, and returns each of holdfast's rows by the titles of its columns. */
async function runScenario(only: string): Promise<Record<string, number>[]> {
  const context = { progress() {}, scale: 1, only, quick: true, peers: false };
  const results: Record<string, number>[] = [];
  for await (const { head, rows } of lossesSuite.run(context)) {
    results.push(...rows.map((row) => Object.fromEntries(head.map((title, column) => [title, Number(row[column])]))));
  }

  expect(results).toHaveLength(Object.keys(OURS).length);
  return results;
}

test.each(["eviction", "failovers"])("%s: some jobs overlap, and exactly those report a loss", async (scenario) => {
  for (const result of await runScenario(scenario)) {
    expect(result.overlaps).toBeGreaterThan(0);
    expect(result).toMatchObject({ "overlaps reported": result.overlaps, "false reports": 0 });
  }
});

test("connection resets cause no overlap and no report", async () => {
  for (const result of await runScenario("False reports"))
    expect(result).toMatchObject({ overlaps: 0, "false reports": 0 });
});

test("the overload benchmark runs both scenarios, and counts about two commands for a timely call", async () => {
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  const commandsPerCall: number[] = [];
  for await (const { head, rows } of overloadSuite.run(context)) {
    commandsPerCall.push(Number(rows[0]?.[head.indexOf("commands per call")]));
  }
  expect(commandsPerCall.map(Math.ceil)).toEqual([2, 2]);
});
