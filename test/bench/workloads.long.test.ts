import { beforeAll, describe, expect, test } from "vitest";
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

  test("multi-key: each of 500 names takes three requests", () => {
    expect(column("multi-key", "requests per cycle")).toEqual({ holdfast: 1500 });
  });

  test("multi-key: an order of 24 seats takes three HTTP requests", () => {
    expect(column("One order of 24 seats", "HTTP requests per order")["holdfast, over REST"]).toBe(3);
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
