// Which kinds of finding each cause excuses. verdict.unit.test.ts tests when a history has that cause.
import { expect, test } from "vitest";
import { type Allowance, EVERYWHERE, ON_A_QUORUM, ON_POSTGRES, WITH_A_STANDBY, WITH_SENTINEL } from "./allowances.ts";
import { KINDS, type Kind } from "./findings.ts";
import {
  call,
  clockSetBack,
  type Events,
  failover,
  force,
  historyOf,
  lease,
  role,
  stall,
  stop,
} from "./small-histories.ts";
import { excuseFor } from "./verdict.ts";

const A = lease("A", { granted: 21, done: 25, fence: 1, options: { minHold: 20_000 } });
const B = call("B", "request", { from: 28, to: 29 });
const RIVALS = Array.from({ length: 7 }, (_, index) => call(`rival${index}`, "request", { from: 24, to: 29 }));

const UNDONE_RELEASE: Kind[] = [
  "query-showed-released-holder",
  "force-true-but-released",
  "force-true-but-renewed",
  "release-true-but-forced",
];
const STALE_READ: Kind[] = [
  ...UNDONE_RELEASE,
  "query-missed-holder",
  "query-showed-wrong-fence",
  "lease-outlasts-lock",
  "lock-held-by-nobody",
  "force-false-but-held",
  "release-false-but-held",
];

/** Tries every kind of finding about these calls. */
function excusedKinds(allowances: Allowance[], events: Events, calls: string[]): Set<Kind> {
  const history = historyOf(A, ...events);
  const kinds = Object.keys(KINDS) as Kind[];
  return new Set(kinds.filter((kind) => excuseFor({ kind, at: 29_000, calls }, allowances, history)));
}

test.each<[string, Allowance[], Events, Kind[]]>([
  ["a delayed acquisition", EVERYWHERE, [B, stall(20, 22)], ["lock-held-by-nobody"]],
  ["a release in doubt", EVERYWHERE, [B, ...RIVALS, stall(24, 26)], ["release-true-but-forced"]],
  ["a clock that was set back", EVERYWHERE, [B, clockSetBack(26, 5)], ["flight-result-too-old"]],
  ["a late scheduled run", EVERYWHERE, [lease("B", { granted: 41, done: 42, fence: 2 })], ["job-ran-twice"]],
  [
    "a stalled leader",
    EVERYWHERE,
    [lease("B", { granted: 33, done: 34, fence: 2 }), stall(31, 33)],
    ["leaders-overlap"],
  ],
  ["a crash of PostgreSQL", ON_POSTGRES, [B, stop("s1", 25.5, 27)], UNDONE_RELEASE],
  ["a standby's promotion during a release", WITH_A_STANDBY, [B, failover(24, 26)], UNDONE_RELEASE],
  ["a standby's promotion during a call", WITH_A_STANDBY, [B, failover(27, 30)], STALE_READ],
  ["a Sentinel failover during a release", WITH_SENTINEL, [B, failover(24, 26)], UNDONE_RELEASE],
  ["two Sentinel failovers during a call", WITH_SENTINEL, [B, failover(27, 30), role(28, "s3", "primary")], []],
  [
    "a Sentinel failover after a forced release",
    WITH_SENTINEL,
    [B, force(22, true), failover(27, 30)],
    ["query-missed-holder", "force-false-but-held"],
  ],
  ["a stall while a quorum stores a result", ON_A_QUORUM, [B, stall(23, 25)], ["flight-computed-again"]],
  [
    "a stall during a call to a quorum",
    ON_A_QUORUM,
    [B, stall(27, 29)],
    ["flight-computed-again", "timeout-behind-itself"],
  ],
  [
    "a data loss in a quorum",
    ON_A_QUORUM,
    [B, ...RIVALS, stop("s1", 27, 28, { losesData: true })],
    ["flight-computed-again", "timeout-behind-itself", "lock-vanished", "release-false-but-held"],
  ],
])("%s only excuses its own kinds of finding", (_, allowances, events, kinds) => {
  expect(excusedKinds(allowances, events, ["B", "A"])).toEqual(new Set(kinds));
});

test("a clock that revives a permit only excuses the results of a query", () => {
  const permit = lease("P", { granted: 16, done: 17, fence: 1, options: { limit: 2 }, isReleased: false });

  const excused = excusedKinds(EVERYWHERE, [B, permit, clockSetBack(27, 5)], ["B", "P"]);

  expect(excused).toEqual(new Set(["query-showed-wrong-fence", "lock-held-by-nobody"]));
});

test.each([
  ["no call", []],
  ["a call without a lease", ["B"]],
  ["a lease and a call without one", ["A", "B"]],
])("a finding about %s has no excuse in a history without faults", (_, calls) => {
  const allowances = [...EVERYWHERE, ...WITH_SENTINEL, ...ON_A_QUORUM, ...WITH_A_STANDBY];

  expect(excusedKinds(allowances, [B], calls)).toEqual(new Set());
});
