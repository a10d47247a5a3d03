import { Draft, LOCK_ENTRY_PREFIX } from "./draft.ts";
import type { HeldRows } from "./held-rows.ts";
import { isReserved, type Reservation, type Row } from "./row.ts";
import { type Attempt, LEFT_OUT, type LeftOut, type Sender } from "./sender.ts";
import { isReleaseStep, needsDurableWrite, type Step } from "./step.ts";
import type { FastPath, RowStore, StepResult } from "./store.ts";

/** What the attempts on one store share. */
export interface Rows {
  readonly store: RowStore;
  readonly held: HeldRows;
  readonly sender: Sender;
}

/**
 * Reads a row, runs the steps on a copy, and writes the copy back unless the row has changed. Resolves to undefined if
 * none of the steps took effect and they must be retried.
 *
 * A retry first reserves the row, or faster processes could win the race every time. A reservation only asks the others
 * to wait: safety rests on the version alone.
 */
export async function attemptSteps(
  rows: Rows,
  { lock, steps, wasLeftOut, slot }: Omit<Attempt, "onlyStep">,
  reservation: Reservation | undefined,
): Promise<StepResult[] | LeftOut | undefined> {
  const { store, held, sender } = rows;

  // A fast path, a release without a read and a shared statement only apply to a single step's first attempt.
  const onlyStep = steps.length === 1 && !reservation ? steps[0] : undefined;
  const attempt: Attempt = { lock, steps, onlyStep, wasLeftOut, slot };
  const fastPath = onlyStep && store.fastPaths?.find(lock, onlyStep);

  // Every release forgets the remembered row, even if it cannot use it.
  let remembered: Row | undefined;
  if (steps.some(isReleaseStep)) remembered = held.take(lock);
  if (remembered && onlyStep && !fastPath) {
    const released = await releaseWithoutRead(remembered, sender, attempt, onlyStep);
    if (released) return [released];
  }

  return readAndWrite(rows, attempt, reservation, fastPath);
}

async function readAndWrite(
  { store, held, sender }: Rows,
  attempt: Attempt,
  reservation: Reservation | undefined,
  fastPath: FastPath | undefined,
): Promise<StepResult[] | LeftOut | undefined> {
  const { lock, steps } = attempt;
  const readAt = Date.now();
  let reserved: Row | undefined;
  if (reservation) reserved = await store.reserve(lock, reservation);
  const row = reserved ?? (await (fastPath ? sender.runFastPath(attempt, fastPath) : sender.read(attempt)));
  if (row === LEFT_OUT) return row;
  if ("reply" in row) return [row];

  const draft = new Draft(lock, row);
  const results = steps.map((step) => {
    const result = draft.run(step.script);
    // A retry may have read its own earlier write, which some servers show before a replica has confirmed it.
    if (needsDurableWrite(step, result.reply)) draft.touch();
    return result;
  });

  // A reserved row is written even if nothing has changed, because that ends the reservation.
  if (!draft.isChanged && !reserved) return results;
  if (!reserved && isReserved(row)) return undefined;

  const change = draft.change();
  const outcome = await sender.write(attempt, change);
  if (outcome === "blocked") return store.whileBlocked?.({ lock, steps, row, isReserved: !!reserved });
  if (outcome !== "written") return undefined;

  if (!store.mustReadFirst) held.remember(lock, row, change, readAt);
  return results;
}

/** Releases a lock without reading its row. Resolves to undefined if the step has not taken effect. */
async function releaseWithoutRead(
  row: Row,
  sender: Sender,
  attempt: Attempt,
  step: Step,
): Promise<StepResult | undefined> {
  // The release can come at any time until the lock expires, so its receipt must outlast that.
  const [, lockExpires] = row.state[LOCK_ENTRY_PREFIX] ?? [];
  const draft = new Draft(attempt.lock, row, lockExpires);
  const result = draft.run(step.script);
  const change = draft.change();
  // The row's time is old, so the step must only free the lock, and set no other expiry.
  if (draft.isHeld || change.kind !== "lazy") return undefined;

  const outcome = await sender.write(attempt, change);
  return outcome === "written" ? result : undefined;
}
