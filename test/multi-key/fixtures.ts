import type { LockEvent } from "../../src/index.ts";

/** Names whose order is also their sort order. */
export const numbered = (length: number): string[] => Array.from({ length }, (_, index) => `id:${1000 + index}`);

export const summarize = (events: LockEvent[]): string[] => events.map(({ type, name }) => `${type} ${name}`);
