// What Upstash does not document. holdfast works either way, so no answer is a failure.
import { once } from "node:events";
import { isIP } from "node:net";
import { connect } from "node:tls";
import { urlToHttpOptions } from "node:url";
import type { UpstashOptions } from "../../adapters/upstash/options.ts";
import { createRestSender } from "../support/upstash/sender.ts";

export interface Fact {
  question: string;
  findAnswer(): Promise<string>;
}

/** Asks in the TLS handshake, as `fetch` does on Node.js 26 and Deno. */
async function findHttp2Support(url: URL): Promise<string> {
  if (url.protocol !== "https:") return "no, because the URL does not use HTTPS";

  const host = `${urlToHttpOptions(url).hostname}`;
  const servername = isIP(host) ? "" : host;
  const socket = connect({ host, servername, port: Number(url.port || 443), ALPNProtocols: ["h2", "http/1.1"] });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(20_000) });
    return socket.alpnProtocol === "h2" ? "yes, so read docs/reference/versions.md#silent-connections" : "no";
  } finally {
    socket.destroy();
  }
}

export function listFacts(database: UpstashOptions, prefix: string): Fact[] {
  const send = createRestSender(database);
  const key = `${prefix}fact`;

  async function findSetGetResponse(): Promise<string> {
    await send(["SET", key, "the old value", "PX", "60000"]);
    return `${await send(["SET", key, "the new value", "NX", "GET", "PX", "60000"])}`;
  }

  async function findStatusType(): Promise<string> {
    return `a ${await send(["EVAL", "return type(redis.call('SET', KEYS[1], 'value', 'PX', '60000'))", "1", key])}`;
  }

  return [
    { question: "Does the database offer HTTP/2?", findAnswer: () => findHttp2Support(new URL(database.url)) },
    { question: "What does SET with NX and GET return if the key exists?", findAnswer: findSetGetResponse },
    { question: "What does SET return to a script?", findAnswer: findStatusType },
  ];
}
