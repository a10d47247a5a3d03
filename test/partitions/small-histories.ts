// Builds small histories for the checker's tests. Times are in seconds.
import type { CallOptions, Event, Holder, Operation, Target } from "./checker/events.ts";
import { History } from "./checker/history.ts";

const TTL = 10;
const COMMAND_TIMEOUT = 2;

const ms = (seconds: number): number => seconds * 1000;

type Fields = Record<string, unknown> & { type: Event["type"] };

/** An event of the client process, unless `fields` names another. */
export const event = (at: number, fields: Fields): Event => ({ at: ms(at), process: "c1.1", ...fields }) as Event;

export function historyOf(...events: (Event | Event[])[]): History {
  const limits = { ttl: ms(TTL), commandTimeout: ms(COMMAND_TIMEOUT) };
  const settings = event(0, { type: "settings", process: "run", setup: "test", seed: 1, isQuorum: false, ...limits });
  return new History([settings, ...events.flat()]);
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
  message?: string;
}

export function call(id: string, operation: Operation, sketch: CallSketch): Event[] {
  const { from, to, names = ["a"], options = {}, target, value, error, message = "" } = sketch;
  return [
    event(from, { type: "call", id, operation, names, options, target }),
    event(to, { type: "return", id, value, error: error && { code: error, message } }),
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
