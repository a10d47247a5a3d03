import { createFixtureRunner, once } from "../../../src/conformance/fixture.ts";
import type { ConformanceOptions } from "../../../src/conformance/index.ts";
import { testBasics } from "./basics.ts";
import { testScheduledRuns } from "./cron.ts";
import { testDelayedRequests } from "./delayed-requests.ts";
import { testFairness } from "./fair.ts";
import { testFencing } from "./fencing.ts";
import type { Fixture, Library, Scenario, TimedScenario } from "./fixture.ts";
import { testLoss } from "./loss.ts";
import { testLostReplies } from "./lost-replies.ts";
import { testMalformedReplies } from "./malformed.ts";
import { testOperatorMethods } from "./operators.ts";
import { testOtherLibraries } from "./other-libraries.ts";
import { atEachPace } from "./pace.ts";
import { testWithRawCommands } from "./raw-commands.ts";
import { testReceipts } from "./receipts.ts";
import { testRelease } from "./release.ts";
import { testRenewal } from "./renewal.ts";
import { testReplays } from "./replays.ts";
import { testSharing } from "./sharing.ts";
import { testEvictedFlights, testSingleFlight } from "./single-flight.ts";
import { testWaiting } from "./waiting.ts";
import { testWrapping } from "./wrapping.ts";

/** Registers tests: `conformance` itself, or the full suite. */
export type Suite = (options: ConformanceOptions) => void;

type Theme = (scenario: Scenario, timed: TimedScenario) => void;

const THEMES: readonly (readonly [title: string, theme: Theme])[] = [
  ["basics", testBasics],
  ["waiting", testWaiting],
  ["fair", testFairness],
  ["keeping", testRenewal],
  ["loss", testLoss],
  ["release", testRelease],
  ["release", testReceipts],
  ["fencing", testFencing],
  ["sharing", testSharing],
  ["single flight", testSingleFlight],
  ["cron", testScheduledRuns],
  ["operators", testOperatorMethods],
  ["wrapping", testWrapping],
  ["neighbours", testOtherLibraries],
  ["replays", testReplays],
  ["stragglers", testDelayedRequests],
  ["lost replies", testLostReplies],
  ["malformed replies", testMalformedReplies],
];

/** The full suite has the published tests of an adapter, and the scenarios that check a backend's scripts. */
export function createFullSuite(library: Library): Suite {
  return (given) => {
    // Both parts use the same two clients.
    const transport = once(async () => given.transport());
    const other = once(async () => (given.other ?? given.transport)());
    const options = { ...given, transport, other };

    library.conformance(options);
    registerScenarios(library, options);
  };
}

function registerScenarios(library: Library, options: ConformanceOptions): void {
  const { test, commands, fair = false } = options;
  const withPublishedFixture = createFixtureRunner(options, library.createLocks);

  function withFixture(run: (fixture: Fixture) => Promise<void>): Promise<void> {
    const cleanups: Promise<unknown>[] = [];
    const waitUntil = (promise: Promise<unknown>) => void cleanups.push(promise);
    const cleanedUp = async () => void (await Promise.all(cleanups));
    return withPublishedFixture((fixture) => run({ ...library, ...fixture, fair, waitUntil, cleanedUp }));
  }

  function register(title: string, theme: Theme): void {
    const add = (name: string, fn: () => Promise<void>) => test(`${title}: ${name}`, fn);
    theme(
      (name, scenario) => add(name, () => withFixture(scenario)),
      (name, scenario) => add(name, () => atEachPace((ms) => withFixture((fixture) => scenario(fixture, ms)))),
    );
  }

  for (const [title, theme] of THEMES) register(title, theme);
  if (!commands) return;
  register("keys", (scenario) => testWithRawCommands(scenario, commands));
  register("keys", (_, timed) => testEvictedFlights(timed, commands));
}
