import { onTestFinished } from "vitest";
import { serveHttp } from "../../../support/http.ts";

interface Call {
  path: string;
  body: string;
  headers: Record<string, string | string[] | undefined>;
}

interface Reply {
  status?: number;
  body: string;
}

interface Outside {
  url: string;
  /** What it was asked, in the order of arrival. */
  calls: Call[];
  /** Waits until it was called so often. */
  called(times: number): Promise<void>;
}

/** The world that an example acts on: what arrives here was done, and how often. */
export async function outside(answer: (call: Call) => Promise<Reply> | Reply): Promise<Outside> {
  const calls: Call[] = [];
  const waiting = new Set<() => void>();
  const { url, close } = await serveHttp(async (request, body, response) => {
    const call = { path: request.url ?? "", body, headers: request.headers };
    calls.push(call);
    for (const look of waiting) look();
    const reply = await answer(call);
    response.writeHead(reply.status ?? 200).end(reply.body);
  });
  onTestFinished(close);
  return {
    url,
    calls,
    called: (times) =>
      new Promise((resolve) => {
        const look = () => {
          if (calls.length < times) return;
          waiting.delete(look);
          resolve();
        };
        waiting.add(look);
        look();
      }),
  };
}
