// A database's adapter has a short queue for a few connections. Thousands of schedules that are due together would
// overflow it, and fail the application's other locks. Redis has no such queue, and each turn would cost it round trips.
import type { Context } from "../core/context.ts";
import { createDeferred } from "../core/deferred.ts";
import type { Cancellation } from "../core/send/cancellation.ts";

/** How many first attempts of an instance's schedules may be in flight. */
const MAX_TURNS = 32;

/** The ends of the latest turns. The context has them, because the ESM and CommonJS builds can share it. */
function turnsOf(context: Context & { scheduleTurns?: Promise<unknown>[] }): Promise<unknown>[] {
  context.scheduleTurns ??= [];
  return context.scheduleTurns;
}

/** Waits until the turn `MAX_TURNS` places ahead has ended, or until `stop`. Resolves to the function that ends this one. */
export async function waitForTurn(context: Context, stop: Cancellation): Promise<() => void> {
  if (context.store.transport?.connection !== "pool") return () => {};

  const turns = turnsOf(context);
  const turnAhead = turns.length === MAX_TURNS ? turns.shift() : undefined;
  const ended = createDeferred();
  // A schedule that stops while it waits must not let those behind it in early.
  turns.push(ended.promise.then(() => turnAhead));

  await new Promise((resolve) => {
    stop.abandon = resolve;
    void Promise.resolve(turnAhead).then(resolve);
  });
  return () => ended.resolve();
}
