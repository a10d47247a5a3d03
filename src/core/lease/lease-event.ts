import type { LockEvent, LockEventBase } from "../../api/events.ts";

type WithoutBaseFields<Event> = Event extends LockEvent ? Omit<Event, keyof LockEventBase> : never;

/** An event without the fields that its lock fills in. */
export type LeaseEvent = WithoutBaseFields<LockEvent> & { attempts?: number };
