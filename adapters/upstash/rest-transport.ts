// The transport for `upstash({ url, token })`, which needs nothing but `fetch`.

import type { Transport } from "../../src/api/transport.ts";
import { withResend } from "../support/resend.ts";
import { isConnectionError, withDevServerHint } from "./connection-errors.ts";
import { withKeyLocking } from "./key-locking.ts";
import { isDevServer } from "./loopback.ts";
import type { UpstashOptions } from "./options.ts";
import { createRestSender, type SendRest } from "./rest.ts";

export function createRestTransport(options: UpstashOptions): Transport {
  const send = createRestSender(options);
  const baseTransport: Transport = {
    set: (key, value, { px }, timeout) => send(["SET", key, value, "NX", "PX", String(px)], timeout),
    eval: withKeyLocking((script, keys, args, timeout) =>
      send(["EVAL", script, String(keys.length), ...keys, ...args], timeout),
    ),
  };

  const transport = withResend(baseTransport, { shouldResend: isConnectionError });
  transport.deleteIf = createDeleteIf(send);
  if (options.subscribe && options.wakeups !== false) transport.wakeups = options.subscribe(options);

  return isDevServer(options) ? withDevServerHint(transport) : transport;
}

/** Releases with DELEX until a server rejects it. Whenever this deletes nothing, the caller runs the release script. */
function createDeleteIf(send: SendRest): Transport["deleteIf"] {
  let supportsDelex = true;
  return async (key, value, timeout) => {
    if (!supportsDelex) return 0;

    try {
      return await send(["DELEX", key, "IFEQ", value], timeout);
    } catch (error) {
      if (/unknown command|not available/i.test((error as Error).message)) supportsDelex = false;
      throw error;
    }
  };
}
