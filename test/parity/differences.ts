// Where an entry point or a kind of lock is meant to differ from plain `request`.
import type { Cell, Observation } from "./observe.ts";

export type Field = keyof Observation;

interface Difference {
  reason: string;
  fields: Field[];
  applies(cell: Cell, expected: Observation): boolean;
}

const ERROR: Field[] = ["outcome", "message", "stackHasMessage", "waited", "lostReason", "takenLock"];
const TIMING: Field[] = ["startedAt", "endedAt", "keptFor"];

export const INTENDED: Difference[] = [
  {
    reason: "The function gets no lease, so it has no signal.",
    fields: ["signalReason", "signaledAt"],
    applies: ({ entry }) => ["wrap", "locked", "lockManager"].includes(entry),
  },
  {
    reason: "A lease does not see the error of its work, so its signal does not abort.",
    fields: ["signalReason", "signaledAt"],
    applies: ({ entry }, { signalReason }) => signalReason === "AbortError" && /^(acquire|restore)/.test(entry),
  },
  {
    reason: "Disposing of a lease never throws, and the Web Locks API reports a loss as an AbortError.",
    fields: ERROR,
    applies: ({ entry }, { outcome }) => outcome === "LOST" && /^(acquire|restore|lockManager)/.test(entry),
  },
  {
    reason: "A stream and a Web Locks request fail as soon as the lock is lost, without waiting for the work.",
    fields: ["endedAt", "keptFor", "events", "timers"],
    applies: ({ entry }, { outcome }) => outcome === "LOST" && ["respond with a stream", "lockManager"].includes(entry),
  },
  {
    reason: "The default maxHold keeps the lock of a callback, but not that of a lease, which may have been forgotten.",
    fields: ["events", "keptFor"],
    applies: ({ entry }, { lostReason }) => lostReason === "max-hold" && /^(acquire|restore)/.test(entry),
  },
  {
    reason: "A response fails with the signal's reason, which at the default maxHold says that the job blocks others.",
    fields: ["message"],
    applies: ({ entry }, { lostReason }) => lostReason === "max-hold" && entry.startsWith("respond"),
  },
  {
    reason: "A schedule resolves when it is stopped.",
    fields: ERROR,
    applies: ({ entry }, { outcome }) => entry === "schedule" && /^(CLOSED|aborted)/.test(`${outcome}`),
  },
  {
    reason: "A schedule reports the signal's reason as soon as the lock is lost, without waiting for the work.",
    fields: ["endedAt", "keptFor", "events", "message"],
    applies: ({ entry }, { outcome }) => entry === "schedule" && outcome === "LOST",
  },
  {
    reason: "An abort lets a scheduled run start once its start has been sent, because no other instance would run it.",
    fields: [...ERROR, ...TIMING, "events"],
    applies: ({ entry, situation }) => /schedule/i.test(entry) && situation.startsWith("aborted in request"),
  },
  {
    reason: "A schedule reports that close() has used up a run whose start was sent.",
    fields: ["blamesBackend"],
    applies: ({ entry, situation }) => entry === "schedule" && situation.startsWith("closed in request"),
  },
  {
    reason: "A quorum reports the failure of each server.",
    fields: ["message"],
    applies: ({ kind }, { outcome }) => kind === "quorum" && outcome === "BACKEND",
  },
  {
    reason: "A quorum has its own timeout for each server, so a single attempt can fail sooner.",
    fields: ["endedAt"],
    applies: ({ kind, situation }) => kind === "quorum" && situation === "silent forever",
  },
  {
    reason: "On a quorum, storing a result or a run is a separate request, which adds a command timeout in an outage.",
    fields: ["endedAt", "keptFor"],
    applies: ({ kind, entry, situation }) =>
      kind === "quorum" &&
      ["singleFlight", "singleFlight with fresh", "runScheduled", "schedule"].includes(entry) &&
      situation === "down at the release",
  },
  {
    reason: 'A forced release removes a permit without replacing its holder, so it is "deleted" instead of "taken".',
    fields: ["lostReason", "signalReason", "message", "takenLock"],
    applies: ({ kind, situation }) =>
      ["semaphore", "weighted", "shared"].includes(kind) && situation.startsWith("force-released"),
  },
  {
    reason: "A call emits no events while it shares the wait of another call.",
    fields: ["events"],
    applies: ({ entry }) => entry === "singleFlight behind another call",
  },
  {
    reason: "maxAttempts counts a call's own requests, which start when the call ahead of it has given up.",
    fields: ["endedAt"],
    applies: ({ entry, options }) => entry === "singleFlight behind another call" && options === "maxAttempts 3",
  },
  {
    reason: "A multi-key call has already acquired some names when a later request is interrupted.",
    fields: ["events"],
    applies: ({ situation }) => /request \d$/.test(situation),
  },
  {
    reason: "Each step has its own backoff, and a name that was acquired cannot be released during the outage.",
    fields: TIMING,
    applies: ({ situation }) => situation.startsWith("short outage"),
  },
  {
    reason: "The delays of a call that does not wait grow quickly, and so does their jitter.",
    fields: TIMING,
    applies: ({ situation, options }) => situation === "down for 4s" && options === "maxOutage 20s, ifAvailable",
  },
  {
    reason:
      "The last attempt races with the release, so the call may succeed or time out. It never blames the backend.",
    fields: [...ERROR, ...TIMING, "events"],
    applies: ({ situation }) => situation === "free at the last moment",
  },
];
