import type { MemoryTransport } from "../../adapters/memory.ts";
import type { LockEvent } from "../../src/index.ts";
import { lockKeys } from "../support/virtual/locks.ts";

/** Names whose order is also their sort order. */
export const numbered = (length: number): string[] => Array.from({ length }, (_, index) => `id:${1000 + index}`);

/** The held names as one string, such as "abc". */
export const heldNames = (store: MemoryTransport): string => lockKeys(store).sort().join("").replaceAll("lock:", "");

export const summarize = (events: LockEvent[]): string[] => events.map(({ type, name }) => `${type} ${name}`);
