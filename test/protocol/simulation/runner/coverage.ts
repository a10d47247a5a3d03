import type { Witness } from "../checks/witness.ts";
import {
  ALLOWED,
  BREAKING,
  MESSAGE_FAULTS,
  QUEUE_FAULTS,
  QUORUM_ALLOWED,
  RECEIPT_FAULTS,
  SLOW_FAULTS,
  WAITING_ALLOWED,
  WAKE_FAULTS,
} from "../planner/plan.ts";
import type { Execution } from "../world/network.ts";

/** Counts which protocol branch an execution took, based on the server's state and its reply. */
export function tallyExecution(witness: Witness, execution: Execution): void {
  const { message, server, reply } = execution;
  const { kind, sentAt, client, executions, number, store } = message;
  const { timeline, plan, longest } = witness.world;
  const { latest } = client;
  if (executions > 1) witness.count("message: executed again");
  if (executions === 1 && number < (latest[store] ?? 0)) witness.count("message: overtaken by a later one");
  latest[store] = Math.max(number, latest[store] ?? 0);
  if (timeline.now - sentAt > client.plan.commandTimeout) witness.count("message: executed after its sender gave up");
  const outcome = Array.isArray(reply) ? reply[0] : kind === "queue-release" && Number(reply) > 1 ? "granted" : reply;
  if (kind === "quorum-acquire" && outcome === "granted" && server.uptime() * 1000 < (plan.quorum?.maxTtl ?? longest))
    witness.count("quorum-acquire: granted by a recently started server");
  witness.count(kind === "shared-query" ? "shared-query: answered" : `${kind}: ${outcome}${detailOf(execution)}`);
}

/** Distinguishes branches that have the same reply. */
function detailOf({ message, before, after, recordBefore = "", reply }: Execution): string {
  const { kind, token, more } = message;
  const [outcome, left, fence] = Array.isArray(reply) ? (reply as [string, number, string]) : [];
  const own = before?.value === token;
  const handsOn = after !== undefined && after.value !== before?.value && after.value.startsWith("?");
  const at = recordBefore.indexOf(token.slice(0, 23));
  switch (`${kind} ${outcome}`) {
    case "acquire granted":
    case "quorum-acquire granted":
    case "list-acquire granted":
    case "force granted":
      return own ? ", replayed" : more[1] === "" ? ", no fence" : "";
    case "acquire busy":
    case "quorum-acquire busy":
      return before?.value[0] === "." ? ", kept" : (left ?? -1) >= 0 ? ", timed" : "";
    case "release freed":
    case "quorum-release freed":
      return before?.value === `.${token}` ? ", already kept" : more[0] === "0" ? "" : ", and kept";
    case "release gone":
    case "quorum-release gone":
      return at >= 0 ? "" : more[1] === "" ? ", no record" : ", record full";
    case "quorum-raise held":
      return Number(fence) > Number(more[2]) ? ", it knows a larger one" : "";
    case "quorum-repair held":
      return own ? ", it was there" : more[1] === "" ? ", no fence" : "";
    case "quorum-repair gone":
      return after ? ", taken" : /[,!]/.test(recordBefore.charAt(at - 1)) ? ", spent" : ", late";
    case "shared-acquire granted":
    case "queue-acquire granted":
      return before?.value === `?${token}` ? ", it was handed it" : own ? ", replayed" : "";
    case "shared-release freed":
    case "queue-release freed":
      if (handsOn) return before?.value === `?${token}` ? ", handed over unseen" : ", handed over";
      return more[0] === "0" ? "" : ", and kept";
    default:
      return kind === "queue-acquire" && handsOn ? ", a free lock went to another" : "";
  }
}

/** Parses lines of the form `kind: a | b` into the tally names `kind: a` and `kind: b`. */
const names = (text: string): string[] =>
  text
    .trim()
    .split("\n")
    .flatMap((line) => {
      const [, kind = "", rest = ""] = /^\s*([^:]+): (.*)$/.exec(line) ?? [];
      return rest.split(" | ").map((name) => `${kind}: ${name}`);
    });

const OF_ONE_SERVER = names(`
  set: OK | null
  acquire: granted | granted, no fence | granted, replayed | busy | busy, timed | busy, kept | spent
  extend: held | gone | forced | busy
  verify: held | gone | forced | busy
  release: freed | freed, and kept | freed, already kept | gone | gone, no record | gone, record full | forced | unrecorded
  query: held | kept | free
  call: a grant with no time left was released | a late grant was used
  late renewal: extended a lease | arrived after the lease was lost
  lease: more than 64 of one client at once
`);

const OF_A_LINE = names(`
  queue-acquire: granted | granted, it was handed it | granted, replayed | busy | handed | watch | waiting | spent
  queue-acquire: busy, a free lock went to another | handed, a free lock went to another
  queue-release: freed | freed, handed over | freed, handed over unseen | freed, and kept
  queue-release: granted | gone | forced | unrecorded
  list-acquire: granted | granted, replayed | busy | spent
  join: held | gone
  message: received | no subscriber
  server: NOPERM | OOM | TRYAGAIN
  queue entry: expired | restored
  queue: handed to a waiter that had crashed
`);

const OF_A_COMPANY = names(`
  shared-acquire: granted | granted, it was handed it | busy | handed | watch | waiting | spent | let one in | let several in
  shared-extend: held | gone | forced | busy
  shared-release: freed | freed, handed over | freed, and kept | gone | forced | unrecorded | let one in | let several in
  shared-query: answered
  force: granted
`);

const OF_ANY = names(`
  force: granted | granted, replayed | busy | gone
  scan: =0
  server: NOSCRIPT | ERR
  receipt: recognized a copy | its absence showed a loss
  message: executed again | executed after its sender gave up | overtaken by a later one
  event: waiting | acquired | renewed | released | lost
  event: failed during acquire | failed during renew | failed during release | failed during clean-up
  lost: expired | unreachable | deleted | taken | max-hold | closed
  call: granted | busy | TIMEOUT | BACKEND | CLOSED | aborted
  request: done | threw its own error | LOST with its result
  extend: the lease was extended | LOST | BACKEND
  verify: true | false | BACKEND
  release: true | false | BACKEND
  lease: handed over | restored
  close: with leases held
`);

const OF_A_QUORUM = names(`
  quorum-acquire: granted | granted, no fence | granted, replayed | granted by a recently started server
  quorum-acquire: busy | busy, timed | busy, kept | spent
  quorum-raise: held | gone
  quorum-extend: held | gone | forced | busy
  quorum-verify: held | gone | forced | busy
  quorum-release: freed | freed, and kept | freed, already kept | gone | gone, no record | forced | unrecorded
  quorum-query: held | free
  quorum: granted by all | granted by a bare majority
  call: a partial grant was released
`);

/** These need at least three servers, because a majority of two leaves no server to repair. */
const OF_A_MINORITY = names(`
  quorum-raise: held, it knows a larger one
  quorum-repair: held | held, no fence | held, it was there | gone, taken | gone, late | gone, spent
  quorum-repair: a server has the lock again
  quorum: granted by a part
`);

/** Failures that no lock can prevent. If they never occur, the simulated faults are too mild. */
const SEEN = [
  ...names(`
  exclusion fails: force | delete | a shared lease | a clock that does not advance, without verify()
  late duplicate: an acquire without fencing leaves an orphaned lock | a forgotten token leaves an orphaned lock
  resource without fences: accepted a stale write | lost an update
  resource with fences: refused a stale request
`),
  ...BREAKING.map((kind) => `exclusion fails: ${kind}`),
];

const FAULTS = [
  ...MESSAGE_FAULTS,
  ...ALLOWED,
  ...BREAKING,
  ...SLOW_FAULTS,
  ...RECEIPT_FAULTS,
  "late timers",
  "clocks apart",
  "clock that does not advance",
];
const QUORUM_FAULTS = [...QUORUM_ALLOWED, "server that was just started", "server that does not tell its uptime"];
const faults = (...kinds: readonly string[]) => kinds.map((kind) => `fault: ${kind}`);

/**
 * The items that must occur with up to `servers` servers. `contended` and `sharing` narrow the branches to their own.
 */
export function expectedWith(
  servers: number,
  contended = false,
  sharing = false,
): Record<"faults" | "branches" | "seen", readonly string[]> {
  if (servers === 1)
    return {
      faults: faults(...FAULTS, ...WAKE_FAULTS, ...WAITING_ALLOWED, ...QUEUE_FAULTS, "block"),
      branches: contended
        ? OF_A_LINE
        : sharing
          ? OF_A_COMPANY
          : [...OF_ONE_SERVER, ...OF_ANY, ...OF_A_LINE, ...OF_A_COMPANY],
      seen: sharing ? [] : [...SEEN, "fencing token decreased: a server lost the record and its clock is behind"],
    };
  return {
    faults: faults(...FAULTS, ...QUORUM_FAULTS),
    branches: [...OF_ANY, ...OF_A_QUORUM, ...(servers > 2 ? OF_A_MINORITY : [])],
    seen: [
      ...SEEN,
      "fencing token decreased: servers lost the record and their clocks are behind",
      "more servers down than tolerated: no lock",
    ],
  };
}
