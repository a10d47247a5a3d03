import { once } from "node:events";
import { type OutgoingHttpHeaders, request } from "node:http";
import { text } from "node:stream/consumers";
import { expect } from "vitest";

export interface RequestOptions {
  path?: string;
  method?: string;
  headers?: OutgoingHttpHeaders;
}

export interface JsonResponse {
  status: number;
  body: unknown;
}

export const PING = '["PING"]';
export const PONG: JsonResponse = { status: 200, body: { result: "PONG" } };

/** Uses node:http, because `fetch` does not let its caller choose every header. */
export async function postTo(url: string, body: string, options: RequestOptions = {}): Promise<JsonResponse> {
  const headers = { authorization: "Bearer local", connection: "keep-alive", ...options.headers };
  const sent = request(url, { method: "POST", path: "/", ...options, headers, agent: false });
  const [response] = await once(sent.end(body), "response");
  try {
    return { status: response.statusCode, body: JSON.parse(await text(response)) };
  } finally {
    sent.on("error", () => {}).destroy();
  }
}

export function refusal(status: number, message: string): JsonResponse {
  return { status, body: { error: expect.stringContaining(message) } };
}
