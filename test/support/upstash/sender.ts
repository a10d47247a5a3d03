import { withAbortTimeout } from "../../../adapters/support/timers.ts";
import type { UpstashOptions } from "../../../adapters/upstash/options.ts";
import { RestApi } from "../../../adapters/upstash/rest.ts";

/** Returns a function that sends any command in its own request, without the adapter's fallbacks. */
export function createRestSender(options: UpstashOptions): (command: string[]) => Promise<unknown> {
  const api = new RestApi(options);
  return (command) => withAbortTimeout(api.chooseLimit(undefined), (signal) => api.sendCommand(command, signal));
}
