import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** The header that lets a page of any origin read the response. */
export const CORS: Record<string, string> = { "access-control-allow-origin": "*" };

/** Responds to a browser's preflight request. Returns false for any other request. */
function answerPreflight(message: IncomingMessage, response: ServerResponse): boolean {
  if (message.method !== "OPTIONS") return false;
  response.writeHead(204, {
    ...CORS,
    "access-control-allow-methods": "POST",
    "access-control-allow-headers": message.headers["access-control-request-headers"] ?? "*",
    "access-control-max-age": "7200",
  });
  response.end();
  return true;
}

export interface HttpServer {
  url: string;
  /** Also closes open connections. */
  close(): Promise<void>;
}

/** Starts an HTTP server on a local port, by default a free one, with CORS enabled. */
export async function serveHttp(
  answer: (message: IncomingMessage, body: string, response: ServerResponse) => Promise<unknown>,
  port = 0,
  host = "127.0.0.1",
): Promise<HttpServer> {
  const server = createServer({ keepAliveTimeout: 60_000 }, async (message, response) => {
    response.on("error", () => {});
    if (answerPreflight(message, response)) return;
    try {
      await answer(message, Buffer.concat(await message.toArray()).toString(), response);
    } catch {
      // The client disconnected, or the server is closing.
      response.destroy();
    }
  });
  await once(server.listen(port, host), "listening");
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}`,
    async close() {
      const closed = once(server, "close");
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
