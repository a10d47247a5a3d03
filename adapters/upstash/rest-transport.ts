// The transport for `upstash({ url, token })`, which needs nothing but `fetch`.

import type { Transport } from "../../src/api/transport.ts";
import { VERSION } from "../../src/protocol/version.ts";
import { createCommandTransport, type Senders } from "../support/command.ts";
import { Resender } from "../support/resend.ts";
import { isConnectionError, withDevServerHint } from "./connection-errors.ts";
import { createScriptSender } from "./evalsha.ts";
import { withKeyLocking } from "./key-locking.ts";
import { isDevServer } from "./loopback.ts";
import type { UpstashOptions } from "./options.ts";
import { canPipeline, createPipeliningSender } from "./pipeline.ts";
import { RestApi } from "./rest.ts";

export function createRestTransport(options: UpstashOptions): Transport {
  const api = new RestApi(options);
  const send = createPipeliningSender(api);
  const sendScript = withKeyLocking(createScriptSender(api.databaseId, send));
  const resender = new Resender({ shouldResend: isConnectionError });
  const senders: Senders = {
    sendCommand: (command) => resender.send(() => send(command), command.timeout),
    sendScript: (command) => resender.send(() => sendScript(command), command.timeout),
  };

  const transport: Transport = {
    ...createCommandTransport(senders),
    getMany: (keys, timeout) => senders.sendCommand({ kind: "read", timeout, words: ["MGET", ...keys] }),
    // A getter, because Next.js may patch `fetch` after this has run.
    get pipelines() {
      return canPipeline();
    },
    holdfastVersion: VERSION,
  };
  if (options.subscribe && options.wakeups !== false) transport.wakeups = options.subscribe(options);

  return isDevServer(options) ? withDevServerHint(transport) : transport;
}
