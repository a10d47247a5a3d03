import { describe, expect, test } from "vitest";
import { type Allowance, EVERYWHERE, ON_A_QUORUM, ON_POSTGRES, WITH_A_STANDBY, WITH_SENTINEL } from "./allowances.ts";
import { check } from "./check.ts";
import type { CallOptions, Event, Holder } from "./events.ts";
import { type Kind, VIOLATIONS } from "./findings.ts";
import {
  call,
  clockSetBack,
  computation,
  type Events,
  failover,
  force,
  historyOf,
  jobRun,
  LATE_LEADER,
  lease,
  partition,
  query,
  role,
  served,
  settings,
  stall,
  stop,
} from "./small-histories.ts";
import { judge } from "./verdict.ts";

const passes = (allowances: Allowance[], events: Events): boolean => judge(historyOf(...events), { allowances }).passed;

const A = lease("A", { granted: 21, done: 25, fence: 1 });
/** Like A, but its call only returns two seconds after its release. */
const RETURNS_LATE = A.map((each) => (each.type === "return" ? { ...each, at: each.at + 2000 } : each));
const RELEASE_RETURNS_FALSE = lease("A", {
  operation: "acquire",
  granted: 21,
  done: 25,
  fence: 1,
  value: false,
  isReleased: false,
});
const OVERLAP = [A, lease("B", { granted: 23, done: 26, fence: 2 })];
const UNDONE_RELEASE = [A, query(28, { owner: "A", fence: 1 })];
const UNREPORTED_FORCE = [A, force(22, true)];
const DATA_LOSS = stop("s1", 22, 23, { losesData: true });

const failedWaits = (count: number, at: number, names = ["a"]): Events =>
  Array.from({ length: count }, (_, index) =>
    call(`wait${index}`, "request", { from: at, to: at + 0.1, names, options: { wait: 100 }, error: "TIMEOUT" }),
  );

/** A call of another client, which ends a tenth of a second later. */
const callOfC2 = (at: number, outcome: { error: string } | { value: unknown }): Events =>
  call("other", "request", { from: at, to: at + 0.1, ...outcome }).map((each) => ({ ...each, process: "c2.1" }));

const otherForce = (value: boolean): Events => call("other", "force", { from: 23, to: 23.1, value });

/** A forced release of A whose outcome is unknown. */
const failedForce = (at: number): Events =>
  call("force", "force", { from: at, to: at + 0.1, target: { id: "A", by: "owner" }, error: "BACKEND" });

/** A holder whose process is killed just after its grant, so that its lock expires at 31. */
const killedHolder = (options: CallOptions): Events =>
  lease("A", { granted: 21, done: 25, fence: 1, options })
    .filter(({ at }) => at < 25_000)
    .map((each) => ({ ...each, process: "c2.1" }));

const SHARED = { mode: "shared" } as const;
const SHOWN_AFTER_EXPIRY = query(34, { owner: "A", fence: 2 });

/** A query of a tenth of a second that shows a lock that one of A's requests has acquired again. */
const showsOrphan = (at: number, holder: Holder = {}): Event[] =>
  call(`query${at}`, "query", { from: at, to: at + 0.1, value: [{ owner: "A", fence: 2, ...holder }] });

/** It can delay a request of A until 29, so a lock from that request expires by 39, and a reservation by 40. */
const PACKET_LOSS = partition(20, 22, ["c1>s1"], 25);
/** It can delay a request of A until 65. */
const LONG_PACKET_LOSS = partition(20, 40, ["c1>s1"], 25);

const LOSS_DURING_RELEASE = partition(24, 28, ["s1>c1"], 25);
const SIX_TOKENS = failedWaits(6, 23);
const FAILED = { error: "BACKEND" };
const OUTAGE_OF_C2 = partition(1, 30, ["c2>s1"]);

interface Limit {
  allowances: Allowance[];
  /** A history with one finding. */
  finding: Events;
  causes: Record<string, Events>;
  /** Similar events that do not explain it. */
  nearMisses: Record<string, Events>;
}

const LIMITS: Record<string, Limit> = {
  "a lock that is held by nobody": {
    allowances: [],
    finding: [A, query(28, { owner: "A", fence: 2 })],
    causes: {
      "packet loss during the acquisition": [partition(20, 22, ["c1>s1"], 25)],
      "a retransmission after a partition": [partition(5, 15, ["s1>c1"])],
      "a stall during the acquisition": [stall(20, 22)],
    },
    nearMisses: {
      "another client's packet loss": [partition(20, 22, ["c2>s1"], 25)],
      "a partition long before": [partition(1, 3, ["c1>s1"])],
      "a partition after the grant": [partition(23, 24, ["c1>s1"])],
      "an earlier stall": [stall(10, 12)],
      "a later stall": [stall(22, 24)],
      "a short stall": [stall(20.5, 21.4)],
      "another client's stall": [stall(20, 22, "c2.1")],
    },
  },
  "a lock that is still held by nobody much later": {
    allowances: [],
    finding: [A, showsOrphan(46)],
    causes: {
      "packet loss that lasts just long enough": [partition(20, 24.75, ["c1>s1"], 25)],
      "a second fault before the retransmission": [PACKET_LOSS, stop("s1", 28, 31)],
      "a third fault before the next retransmission": [PACKET_LOSS, stop("s1", 28, 28.5), partition(33, 34, ["c1>s1"])],
      "a brief fault during a longer one": [LONG_PACKET_LOSS, stop("s1", 26, 27)],
      "a longer fault of another server": [PACKET_LOSS, stop("s2", 20, 30)],
      "a stall that begins with the grant": [stall(21, 35)],
      "a clock that was set back": [PACKET_LOSS, clockSetBack(30, 5.5)],
    },
    nearMisses: {
      "packet loss that ends too early": [partition(20, 24.7, ["c1>s1"], 25)],
      "a second fault after the retransmission": [PACKET_LOSS, stop("s1", 30, 40)],
      "a second fault on the way to another server": [PACKET_LOSS, stop("s2", 28, 40)],
      "a second fault of another client": [PACKET_LOSS, partition(28, 40, ["c2>s1"])],
      "a stall that ends too early": [stall(21, 34)],
      "a later stall": [PACKET_LOSS, stall(26, 40)],
      "another client's long stall": [PACKET_LOSS, stall(21, 35, "c2.1")],
      "a smaller step of the clock": [PACKET_LOSS, clockSetBack(30, 5.4)],
      "a step before the call": [PACKET_LOSS, clockSetBack(19, 6)],
      "a step after the query": [PACKET_LOSS, clockSetBack(47, 6)],
    },
  },
  "a lock that is held by nobody five TTLs later": {
    allowances: [],
    finding: [A, showsOrphan(75)],
    causes: {},
    nearMisses: { "packet loss during the acquisition": [PACKET_LOSS], "a stall during it": [stall(20, 22)] },
  },
  "a leader that works alongside the next": {
    allowances: [],
    finding: LATE_LEADER,
    causes: { "a stall in the time that it has to stop": [stall(31, 34)] },
    nearMisses: {
      "a partition": [partition(22, 32, ["c1>s1"])],
      "a stall during its lease": [stall(25, 31)],
      "a stall after the next leader began": [stall(33, 35)],
      "a short stall": [stall(31, 31.6)],
      "the next leader's stall": [stall(31, 33, "c2.1")],
    },
  },
  "an unreported forced release that the lock has forgotten": {
    allowances: [],
    finding: [...UNREPORTED_FORCE, ...failedWaits(7, 23)],
    causes: {
      "packet loss during the release": [LOSS_DURING_RELEASE],
      "a stall during the release": [stall(24, 26)],
      "a server that steps down during the release": [role(25, "s1", "replica")],
    },
    nearMisses: {
      "another client's packet loss": [partition(24, 28, ["s1>c2"], 25)],
      "packet loss after the release": [partition(26, 28, ["s1>c1"], 25)],
      "a stall before the release": [stall(22, 24)],
      "a server that steps down before the release": [role(24, "s1", "replica")],
      "a server that steps down after the release": [role(26, "s1", "replica")],
    },
  },
  "an unreported forced release during a stall": {
    allowances: [],
    finding: [...UNREPORTED_FORCE, stall(24, 26)],
    causes: {
      "seven more tokens": failedWaits(7, 23),
      "six more tokens and another forced release": [...SIX_TOKENS, ...otherForce(true)],
      "six more tokens and a request that returns false": [...SIX_TOKENS, ...callOfC2(23, { value: false })],
      "six more tokens and a late cleanup": [...SIX_TOKENS, ...callOfC2(15, FAILED), OUTAGE_OF_C2],
    },
    nearMisses: {
      "six more tokens": SIX_TOKENS,
      "earlier tokens": failedWaits(7, 19),
      "another lock's tokens": failedWaits(7, 23, ["b"]),
      "six more tokens and a query": [...SIX_TOKENS, query(23)],
      "later tokens": failedWaits(7, 26),
      "six more tokens and a forced release that returns false": [...SIX_TOKENS, ...otherForce(false)],
      "six more tokens and an earlier success": [...SIX_TOKENS, ...callOfC2(15, { value: true }), OUTAGE_OF_C2],
      "six more tokens and a cleanup that has ended": [...SIX_TOKENS, ...callOfC2(11, FAILED), OUTAGE_OF_C2],
      "six more tokens and a cleanup after the release": [...SIX_TOKENS, ...callOfC2(26, FAILED), OUTAGE_OF_C2],
      "six more tokens and a failure after an outage": [...SIX_TOKENS, ...callOfC2(15, FAILED), stall(12, 14, "c2.1")],
      "six more tokens and a failure before an outage": [...SIX_TOKENS, ...callOfC2(15, FAILED), stall(16, 18, "c2.1")],
    },
  },
  "an unreported forced release of a call that returns late": {
    allowances: [],
    finding: [RETURNS_LATE, force(22, true), LOSS_DURING_RELEASE],
    causes: { "tokens before its release": failedWaits(7, 24) },
    nearMisses: { "tokens between its release and its return": failedWaits(7, 26) },
  },
  "an unreported forced release that is forgotten before a late return": {
    allowances: [],
    finding: [RETURNS_LATE, force(22, true), ...failedWaits(7, 24)],
    causes: { "a stall during its release": [stall(24, 26)] },
    nearMisses: { "a stall between its release and its return": [stall(25.5, 27)] },
  },
  "an unreported forced release on a quorum": {
    allowances: ON_A_QUORUM,
    finding: [settings({ isQuorum: true }), ...UNREPORTED_FORCE, LOSS_DURING_RELEASE],
    causes: { "one waiter": failedWaits(1, 23) },
    nearMisses: {
      "an earlier waiter": failedWaits(1, 19),
      "a call that does not wait": callOfC2(23, FAILED),
    },
  },
  "a result that is too old": {
    allowances: [],
    finding: [computation("A", 21, 1), served(27, 28)],
    causes: {
      "a clock that was set back": [clockSetBack(23, 2)],
      "a step that is just large enough": [clockSetBack(23, 1.5)],
    },
    nearMisses: {
      "a smaller step": [clockSetBack(23, 1)],
      "an earlier step": [clockSetBack(19, 5)],
      "a later step": [clockSetBack(29, 5)],
    },
  },
  "a query that shows a killed reader's expired permit": {
    allowances: [],
    finding: [...killedHolder(SHARED), SHOWN_AFTER_EXPIRY],
    causes: {
      "a clock that was set back": [clockSetBack(33, 3.9)],
      "two steps that are just large enough together": [clockSetBack(25, 1), clockSetBack(33, 1.5)],
    },
    nearMisses: {
      "a smaller step": [clockSetBack(33, 2)],
      "a step before the expiry": [clockSetBack(30, 3.9)],
      "a step before the call, and a smaller one": [clockSetBack(20, 3.9), clockSetBack(33, 2)],
      "a later step": [clockSetBack(35, 3.9)],
    },
  },
  "a query that shows the expired permit of a reader whose release failed": {
    allowances: [],
    finding: [lease("A", { granted: 21, done: 25, fence: 1, options: SHARED, isReleased: false }), SHOWN_AFTER_EXPIRY],
    causes: { "a clock that was set back": [clockSetBack(33, 3.9)] },
    nearMisses: {},
  },
  "a query that shows a released permit": {
    allowances: [],
    finding: [lease("A", { granted: 21, done: 25, fence: 1, options: SHARED }), SHOWN_AFTER_EXPIRY],
    causes: {},
    nearMisses: { "a clock that was set back": [clockSetBack(33, 3.9)] },
  },
  "a query that shows an expired exclusive lock": {
    allowances: [],
    finding: [...killedHolder({}), SHOWN_AFTER_EXPIRY],
    causes: {},
    nearMisses: { "a clock that was set back": [clockSetBack(33, 3.9)] },
  },
  "an undone release on PostgreSQL": {
    allowances: ON_POSTGRES,
    finding: UNDONE_RELEASE,
    causes: {
      "a crash just after it": [stop("s1", 25.5, 27)],
      "a pause just after it that ends in a crash": [stop("s1", 25.5, 27.5, { how: "pause" }), stop("s1", 27, 27.5)],
      "a crash at the last moment": [stop("s1", 26.5, 27)],
    },
    nearMisses: {
      "a later crash": [stop("s1", 27, 27.5)],
      "an earlier crash": [stop("s1", 22, 23)],
      "a pause": [stop("s1", 25.5, 27, { how: "pause" })],
      "a client's crash": [stop("c2", 25.5, 27)],
      "a crash after a forced release that returns false": [force(27, false), stop("s1", 27.2, 27.5)],
    },
  },
  "an undone release of a call that returns late": {
    allowances: ON_POSTGRES,
    finding: [RETURNS_LATE, query(28, { owner: "A", fence: 1 })],
    causes: { "a crash just after its release": [stop("s1", 25.5, 27)] },
    nearMisses: { "a crash just after its return": [stop("s1", 27.2, 27.5)] },
  },
  "an undone forced release of a holder that is still working": {
    allowances: ON_POSTGRES,
    finding: [A.filter(({ at }) => at < 25_000), force(22, true), query(28, { owner: "A", fence: 1 })],
    causes: { "a crash just after it": [stop("s1", 22.5, 23)] },
    nearMisses: { "an earlier crash": [stop("s1", 21.2, 21.5)], "a later crash": [stop("s1", 24, 25)] },
  },
  "an undone release with Sentinel": {
    allowances: WITH_SENTINEL,
    finding: UNDONE_RELEASE,
    causes: {
      "a failover during the release": [failover(24, 26)],
      "a failover after broken replication": [partition(24, 33, ["s1>s2"]), failover(32, 40)],
    },
    nearMisses: {
      "a later failover": [failover(32, 40)],
      "broken replication alone": [partition(24, 33, ["s1>s2"])],
      "a failover after the lock has expired": [partition(24, 33, ["s1>s2"]), failover(50, 60)],
      "broken replication after a failover": [failover(10, 15), partition(24, 33, ["s1>s2"])],
      "broken replication to a server that is not promoted": [partition(24, 33, ["s1>s3"]), failover(32, 40)],
      "a client's partition from the promoted server": [partition(24, 33, ["c2>s2"]), failover(32, 40)],
      "replication that breaks later": [partition(30, 33, ["s1>s2"]), failover(32, 40)],
    },
  },
  "a query that misses a holder with Sentinel": {
    allowances: WITH_SENTINEL,
    finding: [lease("A", { granted: 21, renewed: 24, done: 25, fence: 1 }), query(23)],
    causes: { "a forced release that a failover undoes": [...failedForce(22), failover(22, 23.5)] },
    nearMisses: {
      "a failover alone": [failover(22, 23.5)],
      "a forced release alone": failedForce(22),
      "a later forced release": [...failedForce(23.2), failover(22, 23.5)],
    },
  },
  "an undone release with a standby": {
    allowances: WITH_A_STANDBY,
    finding: UNDONE_RELEASE,
    causes: { "a failover during the release": [failover(24, 26)], "a crash just after it": [stop("s1", 25.5, 27)] },
    nearMisses: { "a later failover": [failover(32, 40)] },
  },
  "a release that reports a loss": {
    allowances: WITH_A_STANDBY,
    finding: [RELEASE_RETURNS_FALSE],
    causes: { "a failover during the release": [failover(24, 26)] },
    nearMisses: { "a failover during the work": [failover(22, 24)] },
  },
  "a query that shows an unconfirmed attempt": {
    allowances: WITH_A_STANDBY,
    finding: [A, query(28, { owner: "A", fence: 2 })],
    causes: { "two primaries": [failover(15, 30)] },
    nearMisses: { "a failover that has ended": [failover(15, 27)] },
  },
  "a query that misses a holder": {
    allowances: WITH_A_STANDBY,
    finding: [A, query(23)],
    causes: {
      "two primaries": [failover(15, 30)],
      "broken replication before a failover": [partition(22, 33, ["s1>s2"]), failover(28, 40)],
    },
    nearMisses: { "a failover that has ended": [failover(10, 15)], "a later failover alone": [failover(28, 40)] },
  },
  "a timeout behind the call's own attempt": {
    allowances: ON_A_QUORUM,
    finding: [call("A", "request", { from: 21, to: 22, names: ["private:1"], error: "TIMEOUT", holder: "A" })],
    causes: { "a paused server": [stop("s2", 20, 23, { how: "pause" })] },
    nearMisses: {
      "a partition between servers": [partition(20, 23, ["s1>s2"])],
      "an earlier outage": [stop("s2", 10, 11)],
      "a later outage": [stop("s2", 23, 24)],
    },
  },
  "a result that is computed again": {
    allowances: ON_A_QUORUM,
    finding: [computation("A", 21, 1), computation("B", 23, 2)],
    causes: {
      "a server that is down": [stop("s1", 22.5, 30)],
      "a stall while it was stored": [stall(20, 22)],
    },
    nearMisses: {
      "a server that fails later": [stop("s1", 26, 30)],
      "a server that failed long before": [stop("s1", 10, 11)],
    },
  },
  "a loss that only the release notices": {
    allowances: ON_A_QUORUM,
    finding: [settings({ isQuorum: true, copies: 2 }), RELEASE_RETURNS_FALSE],
    causes: { "a data loss and a rival": [DATA_LOSS, ...failedWaits(1, 21)] },
    nearMisses: { "a data loss alone": [DATA_LOSS], "a rival alone": failedWaits(1, 21) },
  },
  "a lock that vanishes": {
    allowances: ON_A_QUORUM,
    finding: [
      settings({ isQuorum: true, copies: 2 }),
      lease("A", { granted: 21, done: 25, fence: 1, lost: [24, "deleted"] }),
    ],
    causes: {
      "a data loss while a second server is out of reach": [DATA_LOSS, partition(20, 22, ["c1>s2"])],
      "a data loss and a rival": [DATA_LOSS, ...failedWaits(1, 21)],
      "a data loss just before the call, and a rival": [
        stop("s1", 20, 20.7, { losesData: true }),
        ...failedWaits(1, 21),
      ],
    },
    nearMisses: {
      "a data loss alone": [DATA_LOSS],
      "a restart with data": [stop("s1", 22, 23), ...failedWaits(1, 21)],
      "an earlier data loss": [stop("s1", 18, 19, { losesData: true }), ...failedWaits(1, 21)],
      "a later data loss": [stop("s1", 26, 27, { losesData: true }), ...failedWaits(1, 21)],
      "a data loss and a query": [DATA_LOSS, query(22, { owner: "A", fence: 1 })],
      "a data loss and a call on another lock": [DATA_LOSS, ...failedWaits(1, 21, ["b"])],
      "a data loss and an earlier rival": [DATA_LOSS, ...failedWaits(1, 19)],
      "a data loss and a later rival": [DATA_LOSS, ...failedWaits(1, 26)],
      "a data loss and an earlier partition": [DATA_LOSS, partition(10, 11, ["c1>s2"])],
      "a data loss and a later partition": [DATA_LOSS, partition(26, 27, ["c1>s2"])],
    },
  },
};

describe.each(Object.entries(LIMITS))("%s", (_, { allowances, finding, causes, nearMisses }) => {
  // A case must not pass because its events have added a finding or removed one.
  const kinds = check(historyOf(...finding)).map(({ kind }) => kind);

  function verdictAfter(events: Events): { passed: boolean; kinds: Kind[] } {
    const { passed, findings } = judge(historyOf(...finding, ...events), { allowances });
    return { passed, kinds: findings.map(({ kind }) => kind) };
  }

  test.each(Object.entries(causes))("is excused by %s", (_, events) => {
    expect(verdictAfter(events)).toEqual({ passed: true, kinds });
  });

  test.each(Object.entries({ nothing: [], ...nearMisses }))("fails the run after %s", (_, events) => {
    expect(verdictAfter(events)).toEqual({ passed: false, kinds });
  });
});

describe("a lock that a delayed request has left held by nobody", () => {
  const SECOND_QUERY = showsOrphan(50, { remaining: 1000 });
  const RESERVATION = showsOrphan(28, { remaining: 3000 });
  const CLAIM = showsOrphan(31, { remaining: 9900 });
  const onAnotherLock = (events: Event[]) => events.map((each) => ({ ...each, names: ["b"] }));

  const unexcusedKinds = (events: Events): Kind[] =>
    judge(historyOf(A, LONG_PACKET_LOSS, ...events), {}).unexpected.map(({ kind }) => kind);

  test.each<[string, Events]>([
    ["has one TTL left", [showsOrphan(28, { remaining: 10_500 })]],
    ["has the longest reservation left", [showsOrphan(28, { remaining: 11_500 })]],
    ["is reserved, and then claimed for one TTL", [RESERVATION, CLAIM]],
    ["expires the longest reservation and one TTL after the first query", [showsOrphan(29.5), SECOND_QUERY]],
    ["lasts longer because a clock was set back", [showsOrphan(28), clockSetBack(30, 3), SECOND_QUERY]],
    ["follows one with another fencing token", [showsOrphan(28, { fence: 3 }), SECOND_QUERY]],
    ["follows one of another owner", [showsOrphan(28, { owner: "B" }), SECOND_QUERY]],
    ["follows one on another name", [onAnotherLock(showsOrphan(28)), SECOND_QUERY]],
    ["follows a call whose result is no list of holders", [...callOfC2(28, { value: true }), SECOND_QUERY]],
    ["has no fencing token to recognize it by", [28, 50].map((at) => showsOrphan(at, { fence: undefined }))],
  ])("is excused if it %s", (_, events) => {
    expect(unexcusedKinds(events)).toEqual([]);
  });

  test.each<[string, Events]>([
    ["has more time left than one request can give it", [showsOrphan(28, { remaining: 11_700 })]],
    ["has that much left and no fencing token", [showsOrphan(28, { fence: undefined, remaining: 11_700 })]],
    ["outlasts a reservation and one TTL", [showsOrphan(29.3), showsOrphan(35), SECOND_QUERY]],
    ["outlasts one TTL on a quorum", [settings({ isQuorum: true }), RESERVATION, CLAIM]],
  ])("fails the run if it %s", (_, events) => {
    expect(unexcusedKinds(events)).toEqual(["lock-held-by-nobody"]);
  });

  test("may last for the TTL of its own call", () => {
    const longLease = lease("A", { granted: 21, done: 25, fence: 1, options: { ttl: 30_000 } });

    expect(passes([], [longLease, PACKET_LOSS, showsOrphan(45, { remaining: 14_000 })])).toBe(true);
  });
});

test("no limit excuses a violation", () => {
  const excused = [...EVERYWHERE, ...WITH_SENTINEL, ...ON_A_QUORUM, ...WITH_A_STANDBY].flatMap(({ kinds }) => kinds);

  expect(excused.filter((kind) => VIOLATIONS.includes(kind))).toEqual([]);
});

test("a job may only run again if its second request can have arrived after minHold", () => {
  expect(passes([], [jobRun("A", 1, 1), jobRun("B", 5.5, 2)])).toBe(true);
  expect(passes([], [jobRun("A", 1, 1), jobRun("B", 5.4, 2)])).toBe(false);
});

test("a limit only applies to the setups that have it", () => {
  expect(passes(ON_A_QUORUM, [...UNDONE_RELEASE, stop("s1", 25.5, 27)])).toBe(false);
});

test("a control only passes if it has a violation", () => {
  const passesAsControl = (events: Events) => judge(historyOf(...events), { isControl: true }).passed;

  expect([[], UNDONE_RELEASE, OVERLAP].map(passesAsControl)).toEqual([false, false, true]);
});
