// Builds small histories for the checker's tests. Times are in seconds.
import type { CallOptions, Event, Holder, Operation, Role, Settings, Target } from "./events.ts";
import { History } from "./history.ts";

const TTL = 10;
const COMMAND_TIMEOUT = 2;

const ms = (seconds: number): number => seconds * 1000;

const FLIGHT = { keep: ms(3), wait: ms(20) };

type Fields = Record<string, unknown> & { type: Event["type"] };

/** An event of the client process, unless `fields` names another. */
export const event = (at: number, fields: Fields): Event => ({ at: ms(at), process: "c1.1", ...fields }) as Event;

/** An event of the process that injects the faults. It takes no time. */
export const runEvent = (at: number, fields: Fields): Event => event(at, { process: "run", since: ms(at), ...fields });

export type Events = (Event | Event[])[];

/** The history has three servers, of which one must have each grant, unless its events include other settings. */
export function historyOf(...events: Events): History {
  return new History([...events.flat(), settings({})]);
}

export function settings(changes: Partial<Settings>): Event {
  const limits = { ttl: ms(TTL), commandTimeout: ms(COMMAND_TIMEOUT) };
  const backend = { setup: "test", servers: ["s1", "s2", "s3"], copies: 1, isQuorum: false };
  return runEvent(0, { type: "settings", seed: 1, ...backend, ...limits, ...changes });
}

interface CallSketch {
  from: number;
  to: number;
  names?: string[];
  options?: CallOptions;
  target?: Target;
  value?: unknown;
  /** The code of the error that it rejects with. */
  error?: string;
  holder?: string;
}

export function call(id: string, operation: Operation, sketch: CallSketch): Event[] {
  const { from, to, names = ["a"], options = {}, target, value, error, holder } = sketch;
  return [
    event(from, { type: "call", id, operation, names, options, target }),
    event(to, { type: "return", id, value, error: error && { code: error, message: "", holder } }),
  ];
}

interface LeaseSketch extends Partial<CallSketch> {
  /** When it is granted. Unless `from` is given, its call begins then too. */
  granted: number;
  /** When its work ends. Unless `to` is given, its call returns then too. */
  done: number;
  fence: number;
  operation?: Operation;
  /** When its last successful request was sent. */
  renewed?: number;
  lost?: [at: number, reason: string];
  /** Defaults to whether it was not lost. */
  isReleased?: boolean;
}

export function lease(id: string, sketch: LeaseSketch): Event[] {
  const { granted, done, fence, lost, operation = "request", from = granted, to = done, renewed = from } = sketch;
  const { isReleased = !lost, error = lost && "LOST" } = sketch;
  const options = { wait: ms(20), ...sketch.options };

  const [start, end] = call(id, operation, { ...sketch, from, to, options, error }) as [Event, Event];
  return [
    start,
    event(granted, { type: "grant", id, fence }),
    event(Math.max(granted, renewed), { type: "valid", id, until: ms(renewed + TTL) - 1 }),
    ...(lost ? [event(lost[0], { type: "lost", id, reason: lost[1] })] : []),
    event(done, { type: "done", id, isHeld: !lost }),
    ...(isReleased ? [event(to, { type: "released", id })] : []),
    end,
  ];
}

export const query = (at: number, ...holders: Holder[]): Event[] =>
  call("query", "query", { from: at, to: at + 0.1, value: holders });

/** A forced release of the lease "A". */
export const force = (at: number, value: boolean): Event[] =>
  call("force", "force", { from: at, to: at + 0.1, target: { id: "A", by: "owner" }, value });

/** Breaks links such as "c1>s1" for a while. */
export function partition(from: number, to: number, links: string[], percent = 100): Event[] {
  const broken = links.map((link) => ({ from: link.slice(0, 2), to: link.slice(3), percent }));
  return [runEvent(from, { type: "partition", links: broken }), runEvent(to, { type: "partition", links: [] })];
}

/** A host is down or paused for a while. */
export function stop(
  host: string,
  from: number,
  to: number,
  { how = "crash", losesData = false }: { how?: string; losesData?: boolean } = {},
): Event[] {
  return [runEvent(from, { type: "stop", host, how, losesData }), runEvent(to, { type: "run", host })];
}

export const role = (at: number, server: string, role: Role): Event => runEvent(at, { type: "role", server, role });

/** A client process does not run for a while. */
export const stall = (from: number, to: number, process = "c1.1"): Event =>
  event(to, { type: "stall", since: ms(from), process });

/** Promotes s2, and later demotes s1. */
export const failover = (from: number, to: number): Event[] => [
  role(0, "s1", "primary"),
  role(from, "s2", "primary"),
  role(to, "s1", "replica"),
];

export const clockSetBack = (at: number, seconds: number): Event =>
  runEvent(at, { type: "clock", servers: ["s1"], setBack: ms(seconds) });

/** A single-flight call that computes for one second, and whose result is kept for three. */
export const computation = (id: string, granted: number, fence: number): Event[] =>
  lease(id, { operation: "flight", granted, done: granted + 1, fence, options: FLIGHT, value: id });

/** A single-flight call that gets the result of "A". */
export const served = (from: number, to: number, more: CallOptions = {}): Event[] =>
  call("B", "flight", { from, to, options: { ...FLIGHT, ...more }, value: "A" });

/** A run of a cron job whose `minHold` is five seconds. */
export const jobRun = (id: string, at: number, fence: number): Event[] =>
  lease(id, { granted: at, done: at + 0.1, fence, options: { skipIfHeld: true, minHold: ms(5) } });

/** A leader that is still working when the next one begins at 33, although its lease ended at 31. */
export const LATE_LEADER: Events = [
  lease("A", { operation: "term", granted: 21, lost: [31, "expired"], done: 35, fence: 1, error: "" }),
  lease("B", { operation: "term", granted: 33, done: 36, fence: 2 }).map((each) => ({ ...each, process: "c2.1" })),
];
