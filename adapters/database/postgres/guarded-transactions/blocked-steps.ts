// What steps do while a guarded transaction blocks grants.

import { AdapterError } from "../../../../src/backend/adapter-error.ts";
import { QUEUE_PREFIX, RECORD_PREFIX } from "../../../../src/protocol/keys.ts";
import { KEPT } from "../../../../src/protocol/token.ts";
import { QueueScript } from "../../../js-scripts/queue-scripts.ts";
import { type BoundScript, Draft, LOCK_ENTRY_PREFIX } from "../../../row-store/draft.ts";
import { type Change, HOUR, type State } from "../../../row-store/row.ts";
import type { BlockedAttempt, StepResult } from "../../../row-store/store.ts";
import type { SqlStore } from "../../dialect.ts";
import { pickColumns } from "../../results.ts";
import { rowKeyOf } from "../../row-key.ts";

/** The SQL for the sessions that block a free lock. Both statements take its key. */
export interface BlockerSql {
  /** Returns the guarded transactions that are waiting for their client. */
  blockers: string;
  /** Also takes the `progress` of a blocker. Returns a row if it terminated that session. */
  terminate: string;
}

/** The prefix of the entry that has the time at which each blocker was first seen at its current point of progress. */
const SIGHTINGS_PREFIX = "stalled:";

/** How long a free lock appears to be held, in milliseconds. */
const BLOCKED_TTL = 100;

const NO_CALLER = { token: "", recordTtl: "", address: "" };

/** Completes the steps without granting the lock. */
export async function completeBlockedAttempt(
  table: SqlStore,
  sql: BlockerSql,
  attempt: BlockedAttempt,
): Promise<StepResult[] | undefined> {
  const { lock, steps, row, isReserved } = attempt;
  const found = new Draft(lock, row);
  // A concurrent grant blocks a write just as a guarded transaction does. Only a reservation rules that out.
  if (!isReserved) {
    // The retry needs a row to reserve.
    if (!row.version) await table.write(lock, found.change());
    return undefined;
  }

  const { state = row.state, hasTerminated = false } = found.isHeld ? {} : await terminateStalled(table, sql, attempt);
  // No further guard may pass, because overlapping transactions would block the next holder forever.
  const draft = new Draft(lock, { ...row, state, fence: 0 });
  const results = hasTerminated ? undefined : steps.map(({ script }) => runBlocked(draft, lock, script));
  return (await table.write(lock, draft.change())) === "written" ? results : undefined;
}

/** The state to store. A grant shows that nothing blocks the lock anymore. */
export function stateToStore({ kind, state }: Change): State {
  const { [SIGHTINGS_PREFIX]: _, ...withoutSightings } = state;
  return kind === "grant" ? withoutSightings : state;
}

/** An acquisition finds a free lock held, and a release finds the queue empty. `steal` would grant it regardless. */
function runBlocked(draft: Draft, lock: string, script: BoundScript): StepResult {
  const result = draft.runUnlessItGrants(script);
  if (result) return result;

  const wasHeld = draft.isHeld;
  const blocked = draft.runUnlessItGrants(
    script,
    wasHeld ? { [QUEUE_PREFIX]: ["", 0] } : { [LOCK_ENTRY_PREFIX]: [KEPT, draft.now + BLOCKED_TTL] },
  );

  if (wasHeld && !draft.isHeld) {
    // Nothing announces the end of a guarded transaction, so the first waiter has to start polling.
    const queue = new QueueScript(draft, [lock, RECORD_PREFIX + lock, QUEUE_PREFIX + lock], NO_CALLER);
    queue.wake(queue.first());
  }
  return blocked ?? { error: blockedError() };
}

/**
 * Terminates the blocking sessions whose client has made no progress for a whole TTL, which PostgreSQL's idle timeout
 * does not always cover. Sightings are kept in the row, as the next caller may be another process.
 */
async function terminateStalled(
  table: SqlStore,
  sql: BlockerSql,
  { lock, row }: BlockedAttempt,
): Promise<{ state?: State; hasTerminated?: boolean }> {
  const now = Math.floor(row.time / 1000);
  const { [SIGHTINGS_PREFIX]: seen, ...state } = row.state;
  const earlier: Record<string, number> = JSON.parse(seen?.[0] ?? "{}");
  const sightings: typeof earlier = {};

  let hasTerminated = false;
  for (const blocker of await table.sendIfAllowed(sql.blockers, [rowKeyOf(lock)])) {
    const [progress = "", stalledFor, ttl] = pickColumns(blocker, "progress", "stalled", "ttl").map(String);
    const since = earlier[progress] ?? now - Number(stalledFor);
    sightings[progress] = since;
    if (now - since > Number(ttl)) {
      const terminated = await table.sendIfAllowed(sql.terminate, [rowKeyOf(lock), progress]);
      if (terminated.length) hasTerminated = true;
    }
  }

  if (Object.keys(sightings).length) state[SIGHTINGS_PREFIX] = [JSON.stringify(sightings), now + 48 * HOUR];
  return { state, hasTerminated };
}

function blockedError(): Error {
  return new AdapterError("the holder is in a guarded transaction", {
    hint: "It cannot start another one, so retry once its open transactions have ended, or terminate their connections",
    kind: "blocked",
  });
}
