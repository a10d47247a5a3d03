/**
 * The properties that every simulation run must satisfy. Reports and the mutant catalog identify one by its `number`.
 * `always` says whether it holds even when the assumptions of the guarantees are violated.
 */
export const INVARIANTS = {
  mutualExclusion: {
    number: 1,
    always: false,
    text: "two clients never believe that they hold a lock at the same time",
  },
  signalBeforeExpiry: {
    number: 2,
    always: false,
    text: "the signal fires before the lock expires and another client acquires it",
  },
  fencingOrder: { number: 3, always: true, text: "fencing tokens increase, are unique, and do not change on replay" },
  fencedResource: {
    number: 4,
    always: true,
    text: "a resource that checks fencing tokens accepts no stale write and loses no update",
  },
  keyOwnership: { number: 5, always: true, text: "no token changes another's key, and only a release shortens a TTL" },
  lostStaysLost: { number: 6, always: true, text: "a lost lease never comes back" },
  lateRequests: { number: 7, always: true, text: "no repeated or late request admits a second holder" },
  callsEnd: {
    number: 8,
    always: true,
    text: "every call ends, and none sleeps for longer than a pause while it waits",
  },
  nothingLeft: {
    number: 9,
    always: true,
    text: "only fencing records with a TTL remain at the end: no lock, timer, listener or unreleased token",
  },
  accurateOutcome: {
    number: 10,
    always: true,
    text: "every call ends as granted, refused or unknown, and its result is accurate",
  },
  timeLimits: {
    number: 11,
    always: true,
    text: "no call exceeds its time limits, and no wait exceeds its request budget",
  },
  queueOrder: { number: 12, always: true, text: "live waiters in the queue are served first come, first served" },
  handover: {
    number: 13,
    always: false,
    text: "a waiter finds out when it is handed the lock, and no lock stays free while a waiter is queued",
  },
  deadWaiter: { number: 14, always: true, text: "a queued waiter that dies delays the others for a bounded time" },
  queueEntry: {
    number: 15,
    always: true,
    text: "a waiter joins the queue, and restores a lost queue entry within 5 s",
  },
  fullTtl: { number: 16, always: false, text: "a new holder has the lock for its full TTL, however it was granted" },
  holderKeepsLock: { number: 17, always: false, text: "a holder that runs, renews and reaches Redis keeps its lock" },
  leaderMargin: {
    number: 18,
    always: false,
    text: "a leader's lease ends, and its signal fires, an eighth of the TTL before the lock expires",
  },
  noFalseLoss: { number: 19, always: true, text: "a release that freed its lock never reports a loss" },
  noHiddenLoss: { number: 20, always: true, text: "a timely release with a receipt never hides a loss" },
} as const;

export type InvariantName = keyof typeof INVARIANTS;

export interface Violation {
  invariant: number;
  at: number;
  text: string;
}
