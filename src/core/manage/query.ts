// This folder has the methods that create no lease: `query`, `list`, `forceRelease` and `close`.
import type { LockHolder, LockSnapshot } from "../../api/locks.ts";
import type { SendRequest } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { isWellFormedWithin, keysOf } from "../../protocol/keys.ts";
import { ownerOf, permitIdOf, termsOf } from "../../protocol/token.ts";
import type { Context } from "../context.ts";
import { retryBriefly } from "../send/retry.ts";
import type { Settings } from "../settings.ts";
import { settleAll } from "../settle-all.ts";
import { rejectValue } from "../validation.ts";
import { literalStartOf, matchesPattern } from "./pattern.ts";

/** How many locks `list` queries at a time. */
const LIST_BATCH = 16;

export async function query(context: Context, settings: Settings, keys: Keys): Promise<LockSnapshot> {
  const { name } = keys;
  const found = await retryBriefly(context, settings, name, "query lock", (send) =>
    context.store.query({ keys, settings }, send),
  );

  const { outcome, timeLeft, owner, fence, waiters: waiting, holders: tokens = [] } = found;
  const untilExpiry = timeLeft < 0 ? Infinity : timeLeft;
  const remaining = outcome === "free" ? 0 : untilExpiry;

  const holders = tokens.map(([token, time]) => describePermit(token, fence, time));
  if (outcome === "held") holders.push(describeExclusive(owner || undefined, fence, remaining));

  const held = holders.length > 0;
  const snapshot: LockSnapshot = { name, held, kept: !held && outcome !== "free", holders, remaining };
  if (waiting || (settings.fair && waiting !== undefined)) snapshot.waiting = waiting;
  return snapshot;
}

/** A fencing token is the backend's time in microseconds. That of a permit dates from the lock's first holder. */
function describeExclusive(owner: string | undefined, fence: number | undefined, remaining: number): LockHolder {
  return { owner, fence, remaining, ...(fence && { since: Math.floor(fence / 1000) }) };
}

function describePermit(token: string, fence: number | undefined, remaining: number): LockHolder {
  const { weight } = termsOf(token);
  const id = permitIdOf(token);
  return { ...(id && { id }), owner: ownerOf(token), fence, remaining, mode: "shared", ...(weight > 1 && { weight }) };
}

/** A pattern that is missing by mistake must not list everyone's locks, so `undefined` is refused too. */
export function readPattern(args: readonly unknown[]): string {
  const [pattern] = args.length > 0 ? args : ["*"];
  if (pattern && isWellFormedWithin(pattern, 1024)) return pattern;
  rejectValue("The pattern of list()", pattern, 'a string of 1 to 1024 bytes, such as "tenant:7:*"');
}

export async function* list(
  context: Context,
  settings: Settings,
  prefix: string,
  pattern: string,
): AsyncGenerator<LockSnapshot> {
  const seen = new Set<string>();
  const send: SendRequest = (command) =>
    retryBriefly(context, settings, prefix, "list locks with prefix", (limited) => limited(command));

  const batch: Keys[] = [];
  async function queryBatch(): Promise<LockSnapshot[]> {
    const snapshots = await settleAll(batch.splice(0).map((keys) => query(context, settings, keys)));
    return snapshots.filter(({ remaining }) => remaining);
  }

  for await (const key of context.store.scan(prefix + literalStartOf(pattern), send)) {
    const keys = keysOf(prefix, key.slice(prefix.length));
    if (!keys || seen.has(key)) continue;
    if (!matchesPattern(pattern, keys.name)) continue;

    seen.add(key);
    batch.push(keys);
    if (batch.length === LIST_BATCH) yield* await queryBatch();
  }
  yield* await queryBatch();
}
