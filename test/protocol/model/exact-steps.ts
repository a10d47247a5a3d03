// The steps from which tests write a history by hand. They all use one lock.
import type { ScriptName } from "../../../src/protocol/signatures.ts";
import type { Step } from "./commands.ts";

export const TTL = 5000;
export const RECORD_TTL = 90_000;
export const ENTRY_TTL = 3000;
/** The channel of the process that waiters and releases come from, unless they name another. */
export const CHANNEL = "holdfast:one";

export const tokenOf = (name: string | number, tag = ""): string => `t${`${name}`.padStart(22, "-")}${tag}`;

export const runScript = (script: ScriptName, ...args: (string | number)[]): Step => ({
  do: "eval",
  script,
  lock: 0,
  args: args.map(String),
});

export const passTime = (ms: number): Step => ({ do: "pass", seconds: ms / 1000 });

export const setKey = (what: "lock" | "record" | "result", value: string): Step => ({
  do: "set",
  what,
  lock: 0,
  value,
  ttl: TTL,
});

export const deleteLock = (): Step => ({ do: "delete", what: "lock", lock: 0 });

export const acquireLock = (token: string): Step => runScript("acquire", token, TTL, RECORD_TTL, "1");

export const releaseLock = (token: string, { keepFor = 0 }: { keepFor?: number } = {}): Step =>
  runScript("release", token, keepFor, RECORD_TTL);

interface WaiterOptions {
  entryTtl?: number;
  waited?: string;
  address?: string;
}

export const acquireOrQueue = (
  token: string,
  { entryTtl = ENTRY_TTL, waited = "", address = CHANNEL }: WaiterOptions = {},
): Step => runScript("queue-acquire", token, TTL, RECORD_TTL, address, entryTtl, waited, "");

/** `next` is the first waiter in the releasing process. */
export const releaseToQueue = (token: string, { next = "" }: { next?: string } = {}): Step =>
  runScript("queue-release", token, 0, RECORD_TTL, CHANNEL, next, TTL);

export const acquirePermit = (token: string, { ttl = TTL }: { ttl?: number } = {}): Step =>
  runScript("shared-acquire", token, ttl, RECORD_TTL, CHANNEL, ENTRY_TTL, "", "");

/** Stays out of the wait queue. */
export const tryPermit = (token: string): Step =>
  runScript("shared-acquire", token, TTL, RECORD_TTL, CHANNEL, "", "", "");

export const releasePermit = (token: string, { keepFor = 0 }: { keepFor?: number } = {}): Step =>
  runScript("shared-release", token, keepFor, RECORD_TTL, CHANNEL);
