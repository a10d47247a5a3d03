// A stub of Upstash's REST API, for tests of what the adapter sends. It executes nothing.
import { upstash } from "../../../adapters/upstash.ts";
import type { Transport } from "../../../src/index.ts";
import { withOwnFetch } from "../own-fetch.ts";

export interface StubRequest {
  path: string;
  commands: string[][];
  isPipeline: boolean;
  init: RequestInit;
}

export interface RestStub {
  /** No other stub has this URL. */
  url: string;
  transport: Transport;
  requests: StubRequest[];
  /** Decides on the response to a request. If it returns nothing, each command gets `echoKey`. */
  respond(request: StubRequest): Response | undefined | Promise<Response | undefined>;
}

/** A response in the form that holdfast's scripts use, with the command's first key as the owner. */
export const busyReply = (key: string | undefined): unknown[] => ["busy", -1, "", `=${key}`];

const echoKey = (command: string[]): { result: unknown } => ({ result: busyReply(command[3]) });

export const errorResponse = (status: number, error: string): Response => Response.json({ error }, { status });

/** Never responds, and rejects on abort as `fetch` does. */
export function hang({ init: { signal } }: StubRequest): Promise<never> {
  return new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
}

/** Replaces the global `fetch` while `work` runs. */
export function withRestStub(work: (stub: RestStub) => Promise<void>): Promise<void> {
  const url = `https://${crypto.randomUUID()}.invalid`;
  const stub: RestStub = { url, transport: upstash({ url, token: "token" }), requests: [], respond: () => undefined };

  const serve: typeof fetch = async (target, init = {}) => {
    const body = await new Response(init.body).json();
    const isPipeline = Array.isArray(Object(body)[0]);
    const commands = (isPipeline ? body : [body]) as string[][];
    const request = { path: `${target}`.slice(url.length), commands, isPipeline, init };
    stub.requests.push(request);

    const replies = commands.map(echoKey);
    return (await stub.respond(request)) ?? Response.json(isPipeline ? replies : replies[0]);
  };
  return withOwnFetch(serve, () => work(stub));
}
