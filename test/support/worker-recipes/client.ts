/** An HTTP client with one connection per request, which it can reset. */
import { once } from "node:events";
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";

export interface ClientResponse {
  /** The status and the body, such as "409 In progress". */
  summary: string;
  headers: IncomingHttpHeaders;
}

export interface ClientRequest {
  response: Promise<ClientResponse>;
  disconnect(): void;
}

export function sendRequest(url: URL, headers: Record<string, string> = {}, body = ""): ClientRequest {
  const request = httpRequest(url, { method: "POST", headers, agent: false }).end(body);

  async function readResponse(): Promise<ClientResponse> {
    const [message] = (await once(request, "response")) as [IncomingMessage];
    return { summary: `${message.statusCode} ${await text(message)}`.trim(), headers: message.headers };
  }

  const response = readResponse();
  // Nobody reads the response after a disconnect.
  response.catch(() => {});
  // workerd would treat a plain close as a client that has finished sending but is still reading.
  return { response, disconnect: () => void request.socket?.resetAndDestroy() };
}
