import { contenders } from "../contenders/all.ts";
import { EVENTS, REQUEST } from "../contenders/holdfast.ts";
import { UPSTASH_LOCK } from "../contenders/peers.ts";
import { type Contest, runContest } from "../contention/contest.ts";
import type { Section, Stage, Suite } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { type FarRest, withFarRest } from "./far-rest.ts";

const HOLD = 50;
const WAITERS = 10;

function contestOf(
  stage: Stage,
  { place, roundTrip, count }: FarRest,
): Omit<Contest, "title" | "judge" | "contenders"> {
  return {
    notes: [
      `One lock, kept for ${HOLD} ms, once by each of ${stage.quick ? 2 : WAITERS} waiters with clients of their own. Round trip, by PING: ${number(roundTrip)} ms.`,
    ],
    processes: 1,
    waiters: stage.quick ? 2 : WAITERS,
    each: true,
    times: 1,
    hold: HOLD,
    rounds: 12,
    place,
    count,
  };
}

function suite(
  name: string,
  summary: string,
  names: string[],
  rest: (stage: Stage) => Pick<Contest, "title" | "judge">,
): Suite {
  return {
    name,
    summary,
    packages: ["@upstash/lock", "@upstash/redis"],
    run: (stage) =>
      withFarRest(async function* (far): AsyncGenerator<Section, void> {
        yield await runContest(stage, {
          ...contestOf(stage, far),
          ...rest(stage),
          contenders: contenders("REST", names),
        });
      }),
  };
}

export const restSuite: Suite = suite(
  "rest",
  "ten independent waiters poll for one lock over REST, with 20 ms of latency",
  [REQUEST, UPSTASH_LOCK],
  () => ({
    title: "REST, 10 waiters, polling",
    judge: (figure) =>
      (["requests", "gap"] as const).map((measure) => ({
        what: `${REQUEST}: ${measure === "gap" ? "mean gap in ms" : "requests per acquisition"}, against ${UPSTASH_LOCK}`,
        limit: figure(UPSTASH_LOCK, measure),
        measured: figure(REQUEST, measure),
      })),
  }),
);

export const eventsSuite: Suite = suite(
  "events",
  "like rest, but notified by server-sent events",
  [EVENTS, UPSTASH_LOCK],
  () => ({
    title: "REST, 10 waiters, server-sent events",
    judge: (figure) => [
      { what: `${EVENTS}: total over the holds`, limit: 1.7, measured: figure(EVENTS, "stretch") },
      { what: `${EVENTS}: requests per acquisition`, limit: 4, measured: figure(EVENTS, "requests") },
    ],
  }),
);
