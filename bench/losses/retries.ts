// Retries that a lock library cannot notice.
import { type HttpServer, serveHttp } from "../../test/support/network/http.ts";

const MAX_ATTEMPTS = 5;

/** The share of requests that the gateway repeats even without a reset, as it would after its own timeout. */
const REPEATED_SHARE = 0.1;

export async function fetchWithRetries(url: string, init: RequestInit): Promise<Response> {
  for (let attempt = 1; ; attempt++) {
    try {
      const response = await fetch(url, init);
      return new Response(await response.text(), response);
    } catch (error) {
      if (attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

export function startRetryingGateway(upstream: string): Promise<HttpServer> {
  return serveHttp(async ({ url, headers: { authorization = "" } }, body, response) => {
    const forward = () => fetchWithRetries(upstream + url, { method: "POST", headers: { authorization }, body });
    if (Math.random() < REPEATED_SHARE) await forward();

    const reply = await forward();
    response.writeHead(reply.status).end(await reply.text());
  });
}
