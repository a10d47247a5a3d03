import { expect, test } from "vitest";
import { check } from "./check.ts";
import { KINDS, type Kind } from "./findings.ts";
import {
  call,
  clockSetBack,
  computation,
  type Events,
  event,
  failover,
  force,
  historyOf,
  jobRun,
  LATE_LEADER,
  lease,
  partition,
  query,
  role,
  runEvent,
  served,
  settings,
  stall,
  stop,
} from "./small-histories.ts";

const kindsIn = (events: Events): Kind[] => check(historyOf(...events)).map(({ kind }) => kind);

const A = lease("A", { granted: 1, done: 5, fence: 1 });
const SHARED = { mode: "shared" } as const;
const QUORUM = settings({ isQuorum: true, copies: 2 });
const REPLICATED = settings({ copies: 2 });
const PAIR = settings({ servers: ["s1", "s2"], copies: 2 });
const RENEWED_AT_4 = lease("A", { granted: 1, done: 5, fence: 1, renewed: 4 });

const transfer = (outcome: string, at = 2) => event(at, { type: "transfer", id: "A", outcome });
const ledger = (total: number, ...ids: string[]) =>
  runEvent(9, { type: "ledger", total, initialTotal: 600, entries: ids.map((id) => ({ id, account: 1, version: 0 })) });
const write = (at: number, fields: object) =>
  event(at, { type: "write", process: "run", id: "A", name: "a", isAccepted: true, read: 0, found: 0, ...fields });
const recovered = (at: number, missing: string[] = []) =>
  event(at, { type: "recovered", process: "run", healedAt: 10_000, missing });

const term = (id: string, granted: number, done: number, fence: number) =>
  lease(id, { operation: "term", from: 0, granted, done, fence });

const OUTAGE = ["c1>s1", "c1>s2", "c1>s3"];
/** A call that begins at 1, with a `maxOutage` of three seconds. */
const givesUpAt = (to: number, { name = "a", wait = 60_000 } = {}) =>
  call("A", "request", { from: 1, to, names: [name], options: { wait, maxOutage: 3000 }, error: "BACKEND" });
const UNCONTENDED = { name: "private:1" };

/** For each kind of finding, a history that has it and no other. */
const FAULTY: Record<Kind, Events> = {
  overlap: [A, lease("B", { granted: 3, done: 6, fence: 2 })],
  "fence-did-not-increase": [A, lease("B", { granted: 6, done: 7, fence: 1 })],
  "lost-update": [A, write(2, { found: 1 })],
  "sum-changed": [ledger(590)],
  "transfer-lost": [A, transfer("committed"), ledger(600)],
  "refused-transfer-applied": [A, transfer("refused"), ledger(600, "A")],
  "job-ran-twice": [jobRun("A", 1, 1), jobRun("B", 2, 2)],
  "leaders-overlap": LATE_LEADER,
  "confirmed-by-too-few": [QUORUM, RENEWED_AT_4, partition(3, 6, ["c1>s1", "s2>c1"])],
  "valid-write-rejected": [A, write(2, { isAccepted: false })],

  "lock-vanished": [lease("A", { granted: 1, done: 5, fence: 1, lost: [4, "deleted"] })],
  "success-after-loss": [lease("A", { granted: 1, done: 5, fence: 1, lost: [4, "expired"], error: "" })],
  "release-false-but-held": [
    lease("A", { operation: "acquire", granted: 1, done: 5, fence: 1, value: false, isReleased: false }),
  ],

  "query-missed-holder": [A, query(3)],
  "query-showed-released-holder": [A, query(6, { owner: "A", fence: 1 })],
  "query-showed-wrong-fence": [A, query(3, { owner: "A", fence: 2 })],
  "lease-outlasts-lock": [A, query(3, { owner: "A", fence: 1, remaining: 7000 })],
  "lock-held-by-nobody": [A, query(6, { owner: "A", fence: 2 })],

  "force-false-but-held": [A, force(3, false)],
  "force-false-but-removed": [lease("A", { granted: 1, done: 5, fence: 1, lost: [4, "taken"] }), force(3, false)],
  "force-true-but-renewed": [lease("A", { granted: 1, done: 5, fence: 1, renewed: 4 }), force(3, true)],
  "force-true-but-released": [A, force(6, true)],
  "release-true-but-forced": [A, force(3, true)],

  "flight-result-of-a-lost-lease": [
    lease("A", { operation: "flight", granted: 1, done: 5, fence: 1, lost: [4, "expired"] }),
    served(6, 7),
  ],
  "flight-not-fresh": [computation("A", 1, 1), served(1.5, 3, { fresh: true })],
  "flight-result-too-old": [computation("A", 1, 1), served(6, 7)],
  "flight-computed-again": [computation("A", 1, 1), computation("B", 3, 2)],

  "unexpected-error": [call("A", "request", { from: 1, to: 2, error: "OPTIONS" })],
  "timeout-on-a-free-lock": [call("A", "request", { from: 1, to: 2, names: ["private:1"], error: "TIMEOUT" })],
  "timeout-behind-itself": [
    call("A", "request", { from: 1, to: 2, names: ["private:1"], error: "TIMEOUT", holder: "A" }),
  ],

  "slow-wait": [call("A", "request", { from: 1, to: 5, options: { wait: 3000 }, error: "TIMEOUT" })],
  "slow-outage": [givesUpAt(14), partition(5, 20, OUTAGE)],
  "slow-release": [lease("A", { granted: 1, done: 2, to: 5, fence: 1 })],
  "slow-query": [call("A", "query", { from: 1, to: 4, error: "BACKEND" })],
  "slow-force": [call("A", "force", { from: 1, to: 8, error: "BACKEND" })],
  "slow-abort": [lease("A", { granted: 1, done: 13, fence: 1, lost: [12, "expired"] })],
  "no-progress": [recovered(71)],
  "lead-ended": [call("A", "lead", { from: 1, to: 90, error: "BACKEND" })],
  crash: [event(1, { type: "crash", process: "run", host: "c1", code: 1 })],
};

test.each(Object.keys(KINDS) as Kind[])("the checker finds %s", (kind) => {
  expect(kindsIn(FAULTY[kind])).toEqual([kind]);
});

test.each<[string, Events, Kind[]]>([
  [
    "a writer alongside a reader",
    [lease("A", { granted: 1, done: 5, fence: 1, options: SHARED }), lease("B", { granted: 3, done: 4, fence: 2 })],
    ["overlap"],
  ],
  ["a reader alongside a writer", [A, lease("B", { granted: 3, done: 4, fence: 2, options: SHARED })], ["overlap"]],
  [
    "a third holder of two permits",
    ["A", "B", "C"].map((id) => lease(id, { granted: 1, done: 5, fence: 1, options: { limit: 2 } })),
    ["overlap"],
  ],
  [
    "an overlap on one name of a multi-key lock",
    [A, lease("B", { granted: 3, done: 4, fence: 2, names: ["b", "a"] })],
    ["overlap"],
  ],
  [
    "a second holder while a killed process's lease is valid",
    [A.slice(0, 3), lease("B", { granted: 8, done: 9, fence: 2 }).map((each) => ({ ...each, process: "c2.1" }))],
    ["overlap"],
  ],
  [
    "a victim that renews after the steal",
    [
      lease("A", { granted: 1, done: 6, fence: 1, renewed: 4 }),
      lease("B", { granted: 3, done: 5, fence: 2, options: { steal: true } }),
    ],
    ["overlap"],
  ],
  [
    "a thief with its victim's fencing token",
    [A, lease("B", { granted: 3, done: 4, fence: 1, options: { steal: true } })],
    ["fence-did-not-increase"],
  ],
  [
    "a reader with an earlier writer's fencing token",
    [A, lease("B", { granted: 6, done: 7, fence: 1, options: SHARED })],
    ["fence-did-not-increase"],
  ],
  [
    "a smaller fencing token",
    [A, lease("B", { from: 0.5, granted: 6, done: 7, fence: 0 })],
    ["fence-did-not-increase"],
  ],
  ["two transfers that read the same balance", [ledger(600, "A", "B")], ["lost-update"]],
  [
    "a renewal by a primary without a replica",
    [
      REPLICATED,
      RENEWED_AT_4,
      partition(3, 6, ["s1>s2", "s3>s1"]),
      ["s2", "s3"].map((server) => role(0, server, "replica")),
    ],
    ["confirmed-by-too-few"],
  ],
  [
    "a renewal by a promoted primary that loses its replicas after the failover",
    [PAIR, RENEWED_AT_4, failover(1.5, 2), stop("s1", 3, 8)],
    ["confirmed-by-too-few"],
  ],
  [
    "a renewal by a lone server that is only promoted later",
    [PAIR, RENEWED_AT_4, stop("s1", 3, 8), failover(6, 9)],
    ["confirmed-by-too-few"],
  ],
  [
    "a renewal by the old primary alone during a failover",
    [PAIR, RENEWED_AT_4, failover(2, 9), stop("s2", 3, 8)],
    ["confirmed-by-too-few"],
  ],
  [
    "a renewal by a promoted replica before the old primary has joined it",
    [settings({ copies: 3 }), RENEWED_AT_4, stop("s1", 2, 8), failover(3, 9)],
    ["confirmed-by-too-few"],
  ],
  [
    "a renewal by a quorum whose majority is down",
    [QUORUM, RENEWED_AT_4, stop("s3", 3, 6), stop("s2", 3, 6, { how: "pause" })],
    ["confirmed-by-too-few"],
  ],
  [
    "a lost lock that a delayed request has acquired again",
    [lease("A", { granted: 1, done: 5, fence: 1, lost: [4, "expired"] }), query(6, { owner: "A", fence: 2 })],
    ["lock-held-by-nobody"],
  ],
  ["two leaders with valid leases", [term("A", 1, 5, 1), term("B", 3, 6, 2)], ["overlap", "leaders-overlap"]],
  ["a leader with an earlier fencing token", [term("A", 1, 2, 2), term("B", 3, 4, 1)], ["fence-did-not-increase"]],
  [
    "a leader that never stops",
    [term("A", 1, 5, 1).slice(0, 3), lease("B", { operation: "term", granted: 12, done: 13, fence: 2 })],
    ["leaders-overlap"],
  ],
  [
    "a leader whose lock vanishes during its work",
    [term("A", 1, 3, 1), event(2, { type: "lost", id: "A", reason: "deleted" })],
    ["lock-vanished"],
  ],
  ["a call of lead that resolves", [call("A", "lead", { from: 1, to: 2 })], ["lead-ended"]],
  ["a single attempt that outlasts maxOutage", [givesUpAt(5, { wait: 0 })], ["slow-wait"]],
  ["an uncontended wait that outlasts maxOutage", [givesUpAt(5, UNCONTENDED)], ["slow-outage"]],
  [
    "a wait that outlasts maxOutage while the servers are down",
    [givesUpAt(30), ...["s1", "s2", "s3"].map((server) => stop(server, 0, 10))],
    ["slow-outage"],
  ],
  ["a lock that never recovers", [recovered(11, ["a"])], ["no-progress"]],
])("the checker finds %s", (_, events, kinds) => {
  expect(kindsIn(events)).toEqual(kinds);
});

test.each<[string, Events]>([
  ["holders that take turns", [A, query(3, { owner: "A", fence: 1 }), lease("B", { granted: 6, done: 7, fence: 2 })]],
  ["concurrent readers", ["A", "B", "C"].map((id) => lease(id, { granted: 1, done: 5, fence: 1, options: SHARED }))],
  [
    "two holders of two permits",
    ["A", "B"].map((id) => lease(id, { granted: 1, done: 5, fence: 1, options: { limit: 2 } })),
  ],
  [
    "a victim that notices a steal later",
    [
      lease("A", { granted: 1, done: 5, fence: 1, lost: [4, "taken"] }),
      lease("B", { granted: 3, done: 6, fence: 2, options: { steal: true } }),
      write(3.5, { isAccepted: false }),
    ],
  ],
  [
    "a victim whose grant arrives after the thief's",
    [
      lease("A", { from: 1, granted: 4, done: 5, fence: 1, lost: [5, "taken"] }),
      lease("B", { granted: 3, done: 6, fence: 2, options: { steal: true } }),
    ],
  ],
  [
    "a holder that is force-released",
    [
      lease("A", { granted: 1, done: 5, fence: 1, lost: [5, "taken"] }),
      force(3, true),
      lease("B", { granted: 4, done: 6, fence: 2 }),
    ],
  ],
  ["a stored result", [computation("A", 1, 1), served(3, 4), computation("C", 6, 2)]],
  [
    "a late response to a process that was paused",
    [call("A", "query", { from: 1, to: 9, error: "BACKEND" }), event(9, { type: "stall", since: 2000 })],
  ],
  ["a transfer whose outcome is unknown", [A, transfer("unknown"), ledger(600, "A")]],
  ["a transfer that commits after the ledger was read", [A, transfer("committed", 10), ledger(600)]],
  ["a renewal by a primary with one replica", [REPLICATED, RENEWED_AT_4, stop("s3", 3, 6)]],
  ["a renewal by a majority", [QUORUM, RENEWED_AT_4, partition(3, 6, ["c1>s1", "c2>s2"])]],
  ["a renewal despite packet loss", [QUORUM, RENEWED_AT_4, partition(3, 6, ["c1>s1", "c1>s2"], 40)]],
  [
    "a renewal that was sent before the clock was set back",
    [QUORUM, RENEWED_AT_4, clockSetBack(2, 3), partition(3, 6, ["c1>s1", "c1>s2"])],
  ],
  ["a renewal by a standby that has just been promoted", [PAIR, RENEWED_AT_4, stop("s1", 2, 8), failover(3, 9)]],
  ["a leader that steps down", [term("A", 1, 2, 1), event(2.1, { type: "lost", id: "A", reason: "deleted" })]],
  ["leaders that take turns", [term("A", 1, 2, 1), term("B", 3, 4, 2)]],
  ["a single attempt that retries for its maxOutage", [givesUpAt(4, { wait: 0 })]],
  ["a waiter that notices an outage at its next request", [givesUpAt(13), partition(5, 20, OUTAGE)]],
  ["a wait through a brief outage", [givesUpAt(30), partition(5, 12, OUTAGE)]],
  ["a wait while one server is reachable", [givesUpAt(30), partition(5, 20, OUTAGE.slice(1))]],
  ["a maxOutage that a stall has extended", [givesUpAt(5, UNCONTENDED), stall(2, 2.8)]],
  ["a quorum's wait behind its own attempt", [QUORUM, givesUpAt(5, UNCONTENDED)]],
  ["a recovery within a minute", [recovered(69)]],
])("the checker accepts %s", (_, events) => {
  expect(kindsIn(events)).toEqual([]);
});
