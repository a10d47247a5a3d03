import type { Clock } from "../api/clock.ts";
import { redact } from "./redact.ts";

/** A moment on both clocks. */
export interface Instant {
  mono: number;
  wall: number;
}

export function instant(clock: Clock): Instant {
  return { mono: clock.monotonic(), wall: clock.now() };
}

/** A script's reply, and the moment just before the request was sent: deadlines count from there. */
export interface Reply<Outcome extends string = string> extends Instant {
  outcome: Outcome;
  /** Milliseconds until the key expires; -1 if that is unknown or never. */
  left: number;
  fence: number | undefined;
  /** The label of the holder. */
  owner?: string | undefined;
  /** The whole value of the lock's key, which is a secret. */
  value?: string;
  /** The result of a single flight, which may be a secret. */
  result?: string;
  /** The run id of the server, a space, and its uptime in seconds. */
  run?: string;
  /** Why Redis refused a result. */
  reason?: string;
  /** How many callers wait in line: ahead of this caller, if it has a place. */
  waiters?: number;
  /** The server's time in microseconds. */
  serverTime?: number | undefined;
}

/** What a script may reply: `{ outcome, left, fence, '=' .. owner }`, except as stated here. */
export interface ReplySchema<Outcome extends string> {
  readonly outcomes: readonly Outcome[];
  /** What these outcomes have in place of the owner. */
  readonly texts?: Readonly<Record<string, "value" | "result" | "run" | "reason">>;
  /** These outcomes have the number of waiters as a fifth field. */
  readonly counted?: readonly string[];
  /** This outcome has the server's time in place of a fence. */
  readonly timed?: string;
}

const DIGITS = /^(0|[1-9]\d{0,15})$/;

/**
 * Reads a whole number from 0 up. Clients may turn integers into texts (ioredis' `stringNumbers`), and texts of
 * digits into integers.
 */
function numberIn(field: unknown): number {
  const number = typeof field === "string" && DIGITS.test(field) ? Number(field) : field;
  return Number.isSafeInteger(number) && (number as number) >= 0 ? (number as number) : Number.NaN;
}

/**
 * Expands a reply that is a number alone: 1 is a release; a fence, which is a time in microseconds, is a grant for
 * the whole ttl.
 */
function expandReply(reply: unknown): unknown {
  const number = numberIn(reply);
  if (number === 1) return ["freed", -1, "", "="];
  return number > 1e15 ? ["granted", Number.MAX_SAFE_INTEGER, number, "="] : reply;
}

/** Translates a reply into names. Rejects anything that this script cannot reply. */
export function parseReply<Outcome extends string>(
  reply: unknown,
  { outcomes, texts, counted, timed }: ReplySchema<Outcome>,
  { mono, wall }: Instant,
): Reply<Outcome> {
  const fields = Array.isArray(reply) ? reply : expandReply(reply);
  if (!Array.isArray(fields) || !outcomes.includes(fields[0])) throw malformed(reply);
  const [outcome, time, minted, text, count = 0] = fields;
  const name = texts?.[outcome] ?? "owner";
  const left = time === -1 || time === "-1" ? -1 : numberIn(time);
  const fence = minted === "" ? undefined : numberIn(minted);
  const isCounted = counted?.includes(outcome);
  const isWhole = fields.length === (isCounted ? 5 : 4) && typeof text === "string" && text[0] === "=";
  if (!(isWhole && left >= -1 && (fence ?? 1) > 0 && numberIn(count) >= 0))
    throw malformed(name === "result" ? [outcome] : reply);
  const answer: Reply<Outcome> = { outcome, left, fence, owner: undefined, mono, wall };
  answer[name] = text.slice(1);
  if (isCounted) answer.waiters = numberIn(count);
  return outcome === timed ? { ...answer, fence: undefined, serverTime: fence } : answer;
}

/** Reads a list of texts. Each begins with `=`, so that no JSON parser turns it into another type. */
export function parseStrings(reply: unknown): string[] {
  const isMarked = (item: unknown) => typeof item === "string" && item[0] === "=";
  if (!Array.isArray(reply) || !reply.every(isMarked)) throw malformed(reply);
  return reply.map((item) => item.slice(1));
}

/** The error for a reply that cannot be read: the outcome is unknown. */
export function malformed(reply: unknown): Error {
  // Redact before the cut: half a token would not be recognised.
  return new Error(`unexpected response: ${redact(`${JSON.stringify(reply)}`).slice(0, 80)}`);
}
