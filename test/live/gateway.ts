import { once } from "node:events";
import { type IncomingMessage, request, type ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";
import { onTestFinished } from "vitest";
import { createCertificate } from "../support/network/certificate.ts";
import type { Emulator } from "./run.ts";

export interface GatewayOptions {
  offersHttp2?: boolean;
  /** Changes the body of each response. */
  rewrite?(body: string): string;
}

/** Puts HTTPS in front of the emulator until the test ends, and resolves to the variables that lead there. */
export async function startGateway(
  { rest, variables }: Emulator,
  { offersHttp2, rewrite = (body) => body }: GatewayOptions,
): Promise<Record<string, string>> {
  async function* rewriteBody(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
    for await (const chunk of chunks) yield rewrite(`${chunk}`);
  }

  function forward(incoming: IncomingMessage, outgoing: ServerResponse): void {
    const options = { method: "POST", headers: { authorization: `${incoming.headers.authorization}` }, agent: false };
    const upstream = request(rest.url + incoming.url, options, (response) => {
      outgoing.writeHead(Number(response.statusCode), { "content-type": `${response.headers["content-type"]}` });
      pipeline(response, rewriteBody, outgoing, () => {});
    });
    pipeline(incoming, upstream, () => {});
  }

  const { key, cert, file } = await createCertificate();
  const server = offersHttp2 ? createSecureServer({ key, cert, allowHTTP1: true }) : createServer({ key, cert });
  server.on("request", forward);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());

  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { ...variables, UPSTASH_REDIS_REST_URL: url, NODE_EXTRA_CA_CERTS: file };
}
