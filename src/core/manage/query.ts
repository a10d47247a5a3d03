import type { LockHolder, LockSnapshot } from "../../api/locks.ts";
import type { SendRequest } from "../../backend/store.ts";
import type { Keys } from "../../protocol/keys.ts";
import { keysOf } from "../../protocol/keys.ts";
import { ownerOf, termsOf } from "../../protocol/token.ts";
import type { Context } from "../context.ts";
import { retryBriefly } from "../send/retry.ts";
import type { Settings } from "../settings.ts";
import { settleAll } from "../settle-all.ts";

/** How many locks `list` queries at a time. */
const LIST_BATCH = 16;

export async function query(context: Context, settings: Settings, keys: Keys): Promise<LockSnapshot> {
  const { name } = keys;
  const found = await retryBriefly(context, settings, name, "query lock", (send) =>
    context.store.query({ keys, settings }, send),
  );

  const { outcome, left, owner, fence, waiters: waiting, holders: tokens = [] } = found;
  const timeLeft = left < 0 ? Infinity : left;
  const remaining = outcome === "free" ? 0 : timeLeft;

  const holders = tokens.map(([token, time]) => describePermit(token, fence, time));
  if (outcome === "held") holders.push({ owner: owner || undefined, fence, remaining });

  const held = holders.length > 0;
  const snapshot: LockSnapshot = { name, held, kept: !held && outcome !== "free", holders, remaining };
  if (waiting || (settings.fair && waiting !== undefined)) snapshot.waiting = waiting;
  return snapshot;
}

function describePermit(token: string, fence: number | undefined, remaining: number): LockHolder {
  const { weight } = termsOf(token);
  return { owner: ownerOf(token), fence, remaining, mode: "shared", ...(weight > 1 && { weight }) };
}

export async function* list(context: Context, settings: Settings, prefix: string): AsyncGenerator<LockSnapshot> {
  const seen = new Set<string>();
  const send: SendRequest = (command) =>
    retryBriefly(context, settings, prefix, "list locks with prefix", (limited) => limited(command));

  const batch: Keys[] = [];
  async function queryBatch(): Promise<LockSnapshot[]> {
    const snapshots = await settleAll(batch.splice(0).map((keys) => query(context, settings, keys)));
    return snapshots.filter(({ remaining }) => remaining);
  }

  for await (const key of context.store.scan(prefix, send)) {
    const keys = keysOf(prefix, key.slice(prefix.length));
    if (!keys || seen.has(key)) continue;
    seen.add(key);
    batch.push(keys);
    if (batch.length === LIST_BATCH) yield* await queryBatch();
  }
  yield* await queryBatch();
}
