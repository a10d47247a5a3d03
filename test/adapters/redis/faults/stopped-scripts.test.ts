// Runs each scenario once for every write of its scripts, and stops the script after that write. See "Stopped scripts"
// in docs/internals/protocol.md.
import { Redis } from "ioredis";
import { afterAll, expect, inject, test } from "vitest";
import { SCRIPTS } from "../../../../src/protocol/all.ts";
import { outcome } from "../../../support/outcome.ts";
import { Run } from "./stopped-run.ts";
import { replaceManyLostHolders, SCENARIOS, type Scenario } from "./stopped-scenarios.ts";
import { WRITING_LINES } from "./stopping-upstash.ts";

const redis = new Redis(inject("redisUrl"));
afterAll(() => redis.disconnect());

const stoppedScripts = new Set<string>();
const stoppedLines = new Set<string>();

/** Resolves to whether the scenario has that many writes. With `countedLine`, the writes of other lines do not count. */
async function stopAfter(writes: number, scenario: Scenario, countedLine?: string): Promise<boolean> {
  const run = new Run(redis);
  run.server.countedLine = countedLine;
  await run.server.stopAfter(writes);

  const { error } = await outcome(scenario(run).finally(() => run.end()));
  const [stop] = run.server.stops;
  if (error) throw new Error(`write ${writes}, ${JSON.stringify(stop)}: ${error}`, { cause: error });
  if (!stop) return false;

  stoppedScripts.add(stop.script);
  stoppedLines.add(stop.line);
  return true;
}

const RUNS_AT_A_TIME = 8;

test.concurrent.each(Object.entries(SCENARIOS))("a stop after any write does no harm to %s", async (_, scenario) => {
  for (let first = 1, hasMoreWrites = true; hasMoreWrites; first += RUNS_AT_A_TIME) {
    const runs = Array.from({ length: RUNS_AT_A_TIME }, (_, index) => stopAfter(first + index, scenario));
    await Promise.allSettled(runs);
    hasMoreWrites = (await Promise.all(runs)).every(Boolean);
  }
});

test("the scenarios stop every script that writes", () => {
  const writing = Object.keys(SCRIPTS).filter((name) => !/(query|scan)$/.test(name));

  expect([...stoppedScripts].sort()).toEqual(writing.sort());
});

test("the scenarios stop after every line that writes", async () => {
  // The number of polls varies, so counting the writes can skip a line.
  for (const line of WRITING_LINES) {
    for (const scenario of [replaceManyLostHolders, ...Object.values(SCENARIOS)]) {
      if (!stoppedLines.has(line)) await stopAfter(1, scenario, line);
    }
  }

  expect(WRITING_LINES.filter((line) => !stoppedLines.has(line))).toEqual([]);
});
