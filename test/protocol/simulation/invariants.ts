/** A property that every simulation run must satisfy. */
export interface Invariant {
  number: number;
  text: string;
  /** Whether it holds even when the assumptions of the guarantees are violated. */
  always: boolean;
}

export const INVARIANTS: readonly Invariant[] = [
  { number: 1, always: false, text: "two clients never believe at the same moment that they hold a name" },
  { number: 2, always: false, text: "the signal fires before the ttl lets anyone else in" },
  { number: 3, always: true, text: "later fences are larger, unique, the same on replay" },
  { number: 4, always: true, text: "a resource that checks fences accepts no stale write, loses no update" },
  { number: 5, always: true, text: "no token changes another's key; nothing but release shortens a life" },
  { number: 6, always: true, text: "a lost lease never comes back" },
  { number: 7, always: true, text: "no repeated or late request admits a second holder" },
  { number: 8, always: true, text: "every call ends, and none sleeps for longer than a pause while it waits" },
  {
    number: 9,
    always: true,
    text: "in the end nothing is left but fences with a ttl: no lock, timer, listener or token that was not given back",
  },
  { number: 10, always: true, text: "every call ends as granted, refused or unknown, and what it says is true" },
  { number: 11, always: true, text: "no call outlasts its limits, no wait its budget of requests" },
  { number: 12, always: true, text: "in line: first come, first served among the living" },
  {
    number: 13,
    always: false,
    text: "whoever is handed the lock learns of it; no lock stands free beside one in line",
  },
  { number: 14, always: true, text: "one in line that dies delays the others for a bounded time" },
  { number: 15, always: true, text: "a waiter joins the line, and gets a lost place back within 5 s" },
  { number: 16, always: false, text: "whoever begins to work has the lock for its whole ttl, however it was granted" },
  { number: 17, always: false, text: "a holder that runs, renews and reaches Redis keeps its lock" },
];

export interface Violation {
  invariant: number;
  at: number;
  text: string;
}
