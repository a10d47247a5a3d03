// What `schedule` prints without `onError`.
import { printMessage } from "../core/default-log.ts";
import { describeError } from "../core/describe-error.ts";

/** The name is not masked, because it comes from the application's code, and not from a request. */
export function logError(name: string, error: unknown): void {
  printMessage(`Scheduled job ${JSON.stringify(name)} failed: ${describeError(error)}`);
}
