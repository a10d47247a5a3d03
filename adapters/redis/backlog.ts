import { classifyRedis } from "../../src/backend/redis-errors.ts";
import { permanent } from "../support/errors.ts";

/** Reports each failed attempt to connect, until the returned function is called. */
type Watch = (onError: (error: unknown) => void) => () => void;

/**
 * A client that cannot connect queues its commands and keeps trying, so they never see the reason. The returned function
 * makes such a command reject if the reason is permanent or points to the configuration. All pending commands share one
 * listener on the client.
 */
export function failingWithConnection(watch: Watch): (reply: Promise<unknown>) => Promise<unknown> {
  const pending = new Set<(error: unknown) => void>();
  let stop: (() => void) | undefined;

  function stopIfIdle(): void {
    if (pending.size) return;
    stop?.();
    stop = undefined;
  }

  function onError(error: unknown): void {
    const { kind, retryable, text, hint } = classifyRedis(error);
    if (retryable && kind !== "configuration") return;
    // The commands stay in the client's queue, so they may still be executed.
    for (const reject of pending) reject(retryable ? error : permanent(text, hint));
    pending.clear();
    stopIfIdle();
  }

  return (reply) =>
    new Promise((resolve, reject) => {
      pending.add(reject);
      stop ??= watch(onError);
      void reply.then(resolve, reject).then(() => {
        pending.delete(reject);
        stopIfIdle();
      });
    });
}
