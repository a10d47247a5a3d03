import { addCommitment } from "../commitment.ts";
import { closedError } from "../context.ts";
import type { Hold } from "./hold.ts";

/**
 * Runs the `verify` or `extend` that confirms a restored lease. Its sender has stopped working, so `close` must not make
 * an intact lock look lost: with a grace it waits for the lease, and otherwise the lock stays for the next receiver.
 */
export async function confirmRestored<T>(hold: Hold, send: () => Promise<T>): Promise<T> {
  const { context, first } = hold;
  const endCommitment = addCommitment(context, context.clock.monotonic() + first.settings.commandTimeout);

  const answer = send();
  await Promise.allSettled([answer]);

  const isInterrupted = context.isClosed && !hold.isHeld() && !hold.loss;
  if (isInterrupted) hold.handOver();
  void hold.settled().then(endCommitment);

  if (isInterrupted) throw closedError();
  return answer;
}
