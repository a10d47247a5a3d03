import type { UpstashOptions } from "../../../adapters/upstash/options.ts";
import { RestApi } from "../../../adapters/upstash/rest.ts";

/** Returns a function that sends any command in its own request, without the adapter's fallbacks. */
export function createRestSender(options: UpstashOptions): (command: string[]) => Promise<unknown> {
  const api = new RestApi(options);
  return (command) => api.withTimeout(undefined, (signal) => api.sendCommand(command, signal));
}
