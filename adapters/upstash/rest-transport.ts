// The transport for `upstash({ url, token })`, which needs nothing but `fetch`.

import type { Transport } from "../../src/api/transport.ts";
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { VERSION } from "../../src/protocol/version.ts";
import { isReleaseScript, OpenRequests, type TokenRequests } from "../support/open-requests.ts";
import { Resender } from "../support/resend.ts";
import { isConnectionError, withDevServerHint } from "./connection-errors.ts";
import { createScriptSender } from "./evalsha.ts";
import { withKeyLocking } from "./key-locking.ts";
import { isDevServer } from "./loopback.ts";
import type { UpstashOptions } from "./options.ts";
import { canPipeline, createPipeliningSender, type SendCommand } from "./pipeline.ts";
import { RestApi } from "./rest.ts";

export function createRestTransport(options: UpstashOptions): Transport {
  const api = new RestApi(options);
  const send = createPipeliningSender(api);
  const evaluate = withKeyLocking(createScriptSender(api.databaseId, send));
  const resender = new Resender({ shouldResend: isConnectionError });
  const openRequests = new OpenRequests();

  /** Sends anything but a release, in such a way that nothing is sent again after the token's release. */
  async function sendForToken(
    token: string,
    timeout: number | undefined,
    command: (requests: TokenRequests) => Promise<unknown>,
  ): Promise<unknown> {
    const requests = openRequests.begin(token);
    try {
      return await resender.send(() => command(requests), timeout);
    } finally {
      openRequests.end(requests);
    }
  }

  const transport: Transport = {
    set: (key, token, { px }, timeout) =>
      sendForToken(token, timeout, (requests) => send(["SET", key, token, "NX", "PX", `${px}`], { timeout, requests })),
    eval(script, keys, args, timeout, onCopy) {
      const token = args[0] ?? "";
      const run = (requests?: TokenRequests) => evaluate(script, keys, args, timeout, onCopy, requests);
      if (!isReleaseScript(script)) return sendForToken(token, timeout, run);

      openRequests.onRelease(token);
      return resender.send(run, timeout);
    },
    deleteIf: createDeleteIf(send, openRequests),
    // A getter, because Next.js may patch `fetch` after this has run.
    get pipelines() {
      return canPipeline();
    },
    holdfastVersion: VERSION,
  };
  if (options.subscribe && options.wakeups !== false) transport.wakeups = options.subscribe(options);

  return isDevServer(options) ? withDevServerHint(transport) : transport;
}

/** Releases with DELEX until a server rejects it. Whenever this deletes nothing, the caller runs the release script. */
function createDeleteIf(send: SendCommand, openRequests: OpenRequests): Required<Transport>["deleteIf"] {
  let supportsDelex = true;
  return async (key, value, timeout, onCopy) => {
    openRequests.onRelease(value);

    if (!supportsDelex) {
      // This stands for a command that found no lock. Without a copy, it would look like one that was not counted.
      onCopy?.();
      return 0;
    }

    try {
      return await send(["DELEX", key, "IFEQ", value], { timeout, onCopy });
    } catch (error) {
      const { message } = error as Error;
      if (!/unknown command|not available/i.test(message)) throw error;

      supportsDelex = false;
      // A gateway may use these words too, after it has forwarded the command.
      throw message.startsWith("ERR") ? new AdapterError(message, { definitive: true }) : error;
    }
  };
}
