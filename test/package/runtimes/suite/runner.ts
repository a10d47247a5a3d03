import type { Place, Result, Test } from "./environment.ts";
import { type Given, suite } from "./index.ts";

/** The timeout for one test, long enough for a slow machine. */
const LIMIT = 120_000;

/** Stop after this many failures, because they probably share one cause and each is slow. */
const ENOUGH = 25;

/** Runs all tests with limited concurrency and returns their results. */
export async function runAll(place: Place, given: Given): Promise<Result[]> {
  const results: Result[] = [];
  let failures = 0;
  const strays = new Map<Promise<unknown>, unknown>();
  // Node.js, Bun and Deno exit on an unhandled rejection. workerd also reports those that are handled a moment later.
  globalThis.addEventListener?.("unhandledrejection", ({ promise, reason }) => void strays.set(promise, reason));
  globalThis.addEventListener?.("rejectionhandled", ({ promise }) => void strays.delete(promise));

  async function worker(queue: Test[]): Promise<void> {
    for (let test = queue.shift(); test; test = queue.shift()) {
      if (failures >= ENOUGH) break;
      const result = await run(test);
      if (result.error) failures++;
      results.push(result);
    }
  }
  await Promise.all(
    place.stations.map((_, lane) => {
      // Each lane builds the full list and runs its share.
      const queue = interleaved(suite(place, given, lane)).filter((_, index) => index % place.stations.length === lane);
      return Promise.all(Array.from({ length: place.width }, () => worker(queue)));
    }),
  );
  const error = [...strays.values()].map(describe).join("\n");
  results.push({ group: "features", name: "no rejection went unhandled", ms: 0, ...(error && { error }) });
  return results;
}

/** Spreads each group over the whole run, so that tests that wait overlap with tests that use the CPU. */
function interleaved(tests: Test[]): Test[] {
  const groups = [...Map.groupBy(tests, ({ group }) => group).values()];
  const placed = groups.flatMap((group) => group.map((test, index) => ({ test, at: index / group.length })));
  return placed.sort((one, two) => one.at - two.at).map(({ test }) => test);
}

async function run({ group, name, fn }: Test): Promise<Result> {
  const began = Date.now();
  let timer: unknown;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not over after ${LIMIT} ms`)), LIMIT);
  });
  try {
    await Promise.race([fn(), late]);
    return { group, name, ms: Date.now() - began };
  } catch (error) {
    return { group, name, ms: Date.now() - began, error: describe(error) };
  } finally {
    clearTimeout(timer as number);
  }
}

function describe(error: unknown): string {
  return String((error as Error | undefined)?.stack || error);
}
