import { deleteResult, singleFlight } from "../single-flight.ts";
import { equal, ok } from "./assert.ts";
import type { Commands } from "./raw.ts";
import type { Paced, Scenario, Stage } from "./stage.ts";
import { sleep, until } from "./time.ts";

const KEEP = { keep: "10m" } as const;

/** Runs that say which they are. The first two last until they are told to end. */
function runs(): { run: () => Promise<number>; begun: () => number; end: () => void } {
  let count = 0;
  let ended = 0;
  async function run(): Promise<number> {
    const mine = ++count;
    await until(() => mine > 2 || ended >= mine, `run ${mine} was not ended`);
    return mine;
  }
  return { run, begun: () => count, end: () => void ended++ };
}

/** One caller computes, and the others get its result. */
export function flights(scenario: Scenario, paced: Paced): void {
  scenario("one caller computes, and all that wait or come later get its result", async ({ locks, others }) => {
    const { run, begun, end } = runs();
    const calls = [locks, others, locks, others].map((each) => singleFlight(each, "x", KEEP, run));
    await until(begun, "nobody computes");
    end();
    equal((await Promise.all(calls)).join(), "1,1,1,1", "the results");
    equal(await singleFlight(others, "x", KEEP, run), 1, "the result of a later call");
    equal(begun(), 1, "computations");
  });

  paced("fresh: a run that began before the call is not for it, and one more serves all", async (stage, ms) => {
    await servesLater(stage, ms(200), async () => {});
  });

  scenario("accept: a refused result is computed again once, and nobody gets it back", async ({ locks, others }) => {
    await singleFlight(locks, "x", KEEP, () => "revoked");
    let refreshed = 0;
    const options = { ...KEEP, accept: (kept: string) => kept !== "revoked" };
    const refresh = async () => {
      await sleep(50);
      return `new ${++refreshed}`;
    };
    const calls = [locks, others, locks, others].map((each) => singleFlight(each, "x", options, refresh));
    equal((await Promise.all(calls)).join(), "new 1,new 1,new 1,new 1", "the results");
  });

  scenario("deleteResult: the next caller computes", async ({ locks, others }) => {
    await singleFlight(locks, "x", KEEP, () => "old");
    await deleteResult(others, "x");
    // It lives for a millisecond yet.
    await sleep(20);
    equal(await singleFlight(locks, "x", KEEP, () => "new"), "new", "the result after deleteResult()");
  });
}

/** The same where Redis evicts the record of the name meanwhile. */
export function evictedFlights(paced: Paced, commands: Commands): void {
  paced("fresh: the record of the name is gone while a run is under way", async (stage, ms) => {
    await servesLater(stage, ms(200), async () => {
      ok(await commands(["DEL", `fence.7t5:${stage.prefix}x`]), "there was no record");
    });
  });
}

async function servesLater({ locks, others }: Stage, ask: number, meanwhile: () => Promise<void>): Promise<void> {
  const { run, begun, end } = runs();
  const options = { ...KEEP, fresh: true };
  const under = singleFlight(locks, "x", options, run);
  await until(begun, "nobody computes");
  await meanwhile();
  const later = [others, locks, others].map((each) => singleFlight(each, "x", options, run));
  // Each of them has to ask once.
  await sleep(ask);
  end();
  equal(await under, 1, "the result of the first caller");
  await until(() => begun() === 2, "nobody computes again");
  end();
  equal((await Promise.all(later)).join(), "2,2,2", "the results of callers that came during the first run");
}
