import { onTestFinished } from "vitest";
import { serveHttp } from "./http.ts";

interface Call {
  path: string;
  body: string;
  headers: Record<string, string | string[] | undefined>;
}

interface Reply {
  status?: number;
  body: string;
}

export interface MockService {
  url: string;
  /** The requests received, in order. */
  calls: Call[];
  /** Waits until it has been called this many times. */
  called(times: number): Promise<void>;
}

/** A mock external service. Its calls show which side effects an example had, and how often. */
export async function startMockService(answer: (call: Call) => Promise<Reply> | Reply): Promise<MockService> {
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
