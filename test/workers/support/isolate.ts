import { Log, LogLevel } from "miniflare";
import {
  DIRECT_SOCKET,
  LATEST_DATE,
  QUIET,
  startWorkerd,
  WITHOUT_NODE,
  workerOptionsFor,
} from "../../support/cloudflare/workerd.ts";
import { type Call, call } from "../../support/network/call.ts";
import type { Order } from "../entries/routes.ts";
import { bundle } from "./bundle.ts";

/** Starts a Worker from these modules (the first is the entry) and returns its response. Rejects if it cannot start. */
export async function answerOf(
  modules: Record<string, string>,
  compatibilityFlags: string[] = WITHOUT_NODE,
  compatibilityDate: string = LATEST_DATE,
): Promise<unknown> {
  const miniflare = startWorkerd({
    modules: Object.entries(modules).map(([path, contents]) => ({ type: "ESModule", path, contents })),
    compatibilityDate,
    compatibilityFlags,
    log: new Log(LogLevel.NONE),
    ...QUIET,
  });
  try {
    return await (await miniflare.dispatchFetch("http://worker/")).json();
  } finally {
    await miniflare.dispose().catch(() => {});
  }
}

/** The result or the error of a route. */
export interface Answer {
  // biome-ignore lint/suspicious/noExplicitAny: what a route answers is its own affair.
  value?: any;
  error?: { code?: string; reason?: string; message: string; attempts?: number };
}

/** One isolate that runs test/workers/entries/routes.ts. */
export interface Isolate {
  send(route: string, order: Order): Call<Answer>;
  /** The events and unhandled rejections that the isolate has logged so far. */
  log(): Promise<string[]>;
  close(): Promise<void>;
}

export interface Rest {
  url: string;
  token: string;
  prefix: string;
}

const WORKER = `
import { handle } from "./routes.ts";
export default { fetch: (request, env, context) => handle(request, context) };`;

/**
 * workerd logs this with a stack trace when `close()` ends a call whose request has already ended. ends.test.ts does
 * that on purpose.
 */
const EXPECTED = "Warning: A promise was resolved or rejected from a different request context";

/** Starts the routes in workerd. */
export async function startIsolate(rest: Rest): Promise<Isolate> {
  const contents = await bundle(WORKER, { define: { REST: rest } });
  let isClosed = false;
  let isExpected = false;
  const miniflare = startWorkerd({
    handleStructuredLogs({ message }) {
      // A stack trace arrives separately from its warning.
      if (!/^\s+at /.test(message)) isExpected = isClosed && message.includes(EXPECTED);
      if (!isExpected) console.error(message);
    },
    workers: [
      {
        name: "edge",
        ...workerOptionsFor(contents, LATEST_DATE),
        // Without `process`, a call only has the `waitUntil` that its test passes.
        compatibilityFlags: WITHOUT_NODE,
        ...DIRECT_SOCKET,
      },
    ],
  });
  const url = await miniflare.unsafeGetDirectURL("edge");
  const send = (route: string, order: Order) => {
    isClosed ||= route === "close";
    return call<Answer>(new URL(`/${route}`, url), order);
  };
  return {
    send,
    log: async () => (await send("log", {}).answer).value,
    close: () => miniflare.dispose(),
  };
}

const FUNCTION = `
import { handle } from "./routes.ts";
addEventListener("fetch", (event) => event.respondWith(handle(event.request, event)));`;

/** Starts the routes in edge-runtime. A call resolves after its waitUntil promises, and clients cannot disconnect. */
export async function startEdgeRuntime(rest: Rest): Promise<Pick<Isolate, "send">> {
  const initialCode = await bundle(FUNCTION, { format: "iife", define: { REST: rest } });
  // Only `npm test -- --mode all` installs this package.
  const { EdgeRuntime } = await import("edge-runtime");
  const runtime = new EdgeRuntime({ initialCode });
  async function answer(route: string, order: Order): Promise<Answer> {
    const init = { method: "POST", body: JSON.stringify(order) };
    const response = await runtime.dispatchFetch(`http://edge/${route}`, init);
    const answered = (await response.json()) as Answer;
    await response.waitUntil();
    return answered;
  }
  return { send: (route, order) => ({ answer: answer(route, order), leave() {} }) };
}
