// The transport for `upstash({ url, token })`, which needs nothing but `fetch`.

import type { Transport } from "../../src/api/transport.ts";
import { AdapterError } from "../../src/backend/adapter-error.ts";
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
    eval: withKeyLocking((script, keys, args, timeout, onCopy) =>
      send(["EVAL", script, String(keys.length), ...keys, ...args], timeout, onCopy),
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
  return async (key, value, timeout, onCopy) => {
    if (!supportsDelex) {
      // This stands for a command that found no lock. Without a copy, it would look like one that was not counted.
      onCopy?.();
      return 0;
    }

    try {
      return await send(["DELEX", key, "IFEQ", value], timeout, onCopy);
    } catch (error) {
      const { message } = error as Error;
      if (!/unknown command|not available/i.test(message)) throw error;

      supportsDelex = false;
      // A gateway may use these words too, after it has forwarded the command.
      throw message.startsWith("ERR") ? new AdapterError(message, { definitive: true }) : error;
    }
  };
}
