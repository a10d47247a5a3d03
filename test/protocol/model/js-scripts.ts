import type { MemoryEntry } from "../../../adapters/memory.ts";
import type { Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { receiptKeyOf } from "../../../src/protocol/receipts.ts";
import { SHORT_RELEASE } from "../../../src/protocol/short-replies.ts";
import { type ScriptName, SIGNATURES } from "../../../src/protocol/signatures.ts";
import {
  BEYOND,
  COUNTER,
  CURRENT,
  ITS_ID,
  ITS_WAIT,
  RECEIPT_IDS,
  type Step,
  type StepReceipt,
  TOKENS,
} from "./commands.ts";

/** The reply and the keys after a step, normalized so that the two sides can be compared. */
export interface State {
  reply: unknown;
  keys: { key: string; value: string; pttl: number }[];
}

/** The steps of one run, with the server's time at each, in milliseconds since 1970. */
export interface Run {
  steps: Step[];
  keys: readonly string[];
  times: number[];
}

/** A backend that runs the JavaScript ports of the scripts. */
export interface Ports extends Pick<Transport, "set" | "eval"> {
  entries(): MemoryEntry[];
  /** Sets its clock. */
  setTime(now: number): void;
}

export const recordOf = (key: string): string => `fence.7t5:${key}`;
const resultOf = (key: string) => `result.qdb:${key}`;
const queueOf = (key: string) => `queue.b0v5:${key}`;
const holdersOf = (key: string) => `shared.nla:${key}`;
const receiptOf = (key: string, id: string) => receiptKeyOf({ name: key, lock: key, record: recordOf(key) }, id);
export const isReceipt = (key: string): boolean => RECEIPT_IDS.some((id) => key.includes(`#${id}`));
export const isSet = (key: string): boolean => /^(queue|shared)\./.test(key);

/** Every key that belongs to a lock. */
export const allOf = (keys: readonly string[]): string[] =>
  keys.flatMap((key) => [
    key,
    recordOf(key),
    resultOf(key),
    queueOf(key),
    holdersOf(key),
    ...RECEIPT_IDS.map((id) => receiptOf(key, id)),
  ]);

/** The keys that a script receives. */
export function keysOf(script: string, key: string, receipt?: StepReceipt): string[] {
  const receipts = receipt ? [receiptOf(key, receipt.id)] : [];
  if (script === "shared-extend") return [key, holdersOf(key)];
  if (script === "result-queue-release") return [key, recordOf(key), queueOf(key), ...receipts, resultOf(key)];
  if (script.startsWith("shared-")) return [key, recordOf(key), queueOf(key), holdersOf(key), ...receipts];
  if (/^(queue-|query)/.test(script)) return [key, recordOf(key), queueOf(key), ...receipts];
  return [key, recordOf(key), ...receipts, resultOf(key)];
}

/** The keys of a step in a run with these locks. A list has all of them, starting with the step's own. */
export function keysOfStep({ script, lock, receipt }: Step & { do: "eval" }, locks: readonly string[]): string[] {
  const own = locks[lock] as string;
  if (script !== "list-acquire") return keysOf(script, own, receipt);
  return [...new Set([own, ...locks])].flatMap((key) => [key, recordOf(key), queueOf(key)]);
}

export type Member = [member: string, score: number];

/** Queue scores come from the server's clock, so they are capped at this value. Smaller scores are compared exactly. */
export const SMALL = 1e6;

/**
 * Normalizes a wait queue or a set of shared holders for comparison. It lists the queue entries in order, then each
 * waiter or holder with its remaining milliseconds and the fraction of its score, which encodes flags. A released
 * holder has a negative score.
 */
export function describeMembers(members: Member[], now: number): string {
  const isTime = (score: number) => Math.abs(score) > 1e12;
  const places = members
    .filter(([, score]) => !isTime(score))
    .map(([member, score]): Member => [member, Math.min(score, SMALL)]);
  const waiting = members
    .filter(([, score]) => isTime(score))
    .map(([who, until]): Member => [`${until % 1} ${who}`, until - Math.sign(until) * now]);
  return JSON.stringify([...places, ...waiting.sort(([a], [b]) => (a < b ? -1 : 1))]);
}

export const keyOf = ({ what }: Step & { do: "set" | "delete" }, key: string): string =>
  ({ lock: key, record: recordOf(key), result: resultOf(key), holders: holdersOf(key) })[what];

/** Adds a release's last argument, and leaves the missing ones before it empty. A result and its TTL follow. */
export function withReceiptMode(script: ScriptName, args: string[], receipt?: StepReceipt): string[] {
  const names: readonly string[] = SIGNATURES[script].args;
  if (names.at(-1) !== "receiptMode") return args;

  const own = script.startsWith("result-") ? args.slice(0, -2) : args;
  const padded = names.slice(0, -1).map((_, index) => own[index] ?? "");
  return [...padded, receipt?.mode ?? "", ...args.slice(own.length)];
}

export function argsOf(step: Step & { do: "eval" }, current: string, record: string): string[] {
  const counter = Number.parseInt(record, 10) || 1;
  const now: Record<string, string> = { [CURRENT]: current, [COUNTER]: `${counter}`, [BEYOND]: `${counter + 5}` };
  const [token = "", ...rest] = step.args.map((arg) => (typeof arg === "number" ? (TOKENS[arg] as string) : arg));
  now[ITS_ID] = token.slice(0, 23);
  now[ITS_WAIT] =
    `${1e7 * (1 + 3 * TOKENS.indexOf(token) + [ITS_ID, "holdfast:one", "holdfast:two"].indexOf(`${rest[2]}`))}`;
  return withReceiptMode(step.script, [token, ...rest.map((arg) => now[arg] ?? arg)], step.receipt);
}

/** Expands the numeric short replies of the queue scripts, which the two sides do not use in the same cases. */
export function expandReply(reply: unknown, step: Step): unknown {
  if (step.do !== "eval" || typeof reply !== "number") return reply;
  if (reply === SHORT_RELEASE) return ["freed", -1, "", "="];

  const ttl = step.script === "queue-acquire" ? step.args[1] : step.args[5];
  return ["granted", ttl, String(reply), "="];
}

/** Runs the steps on the ports, at the times when Redis ran them plus the time skipped by "pass" steps. */
export async function runPorts(backend: Ports, { steps, keys, times }: Run): Promise<State[]> {
  let passed = 0;
  const stored = (key: string) => backend.entries().find((entry) => entry.key === key)?.value;

  async function reply(step: Step): Promise<unknown> {
    if (step.do === "pass") {
      passed += step.seconds * 1000;
      return 0;
    }
    const key = keys[step.lock] as string;
    switch (step.do) {
      case "set":
        return backend.set(keyOf(step, key), step.value, { nx: true, px: step.ttl });
      case "delete": {
        const gone = keyOf(step, key);
        const value = stored(gone);
        // The ports have no DEL, but releasing the current value has the same effect.
        if (value !== undefined) await backend.eval(SCRIPTS.release, [gone, "none"], [value, "0", "", ""]);
        return value === undefined ? 0 : 1;
      }
      case "eval":
        return backend
          .eval(
            SCRIPTS[step.script],
            keysOfStep(step, keys),
            argsOf(step, stored(key) ?? "", stored(recordOf(key)) ?? ""),
          )
          .catch(() => "error");
    }
  }

  const states: State[] = [];
  for (const [index, step] of steps.entries()) {
    const now = times[index] as number;
    backend.setTime(now + passed);
    const answer = await reply(step);
    backend.setTime(now + passed);
    const entries = backend
      .entries()
      .map((entry) =>
        isSet(entry.key) ? { ...entry, value: describeMembers(JSON.parse(entry.value), now + passed) } : entry,
      );
    states.push({ reply: expandReply(answer, step), keys: entries });
  }
  return states;
}
