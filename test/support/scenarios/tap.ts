import type { Transport } from "../../../src/index.ts";

/** Sends one recorded request. Calling it again sends a duplicate. */
export type Request = () => Promise<unknown>;

/** Decides what happens to a request. The default sends it and returns the reply. `number` starts at 1. */
export type Interceptor = (request: Request, number: number) => Promise<unknown>;

/** A transport wrapper that records requests and injects faults. */
export interface Tap {
  readonly transport: Transport;
  /** Every request in the order in which it was made, whether or not it was delivered. */
  readonly requests: Request[];
  /** Every key that a request has used. */
  readonly keys: Set<string>;
  intercept: Interceptor;
}

export const passThrough: Interceptor = (request) => request();

/** The request is executed, but its reply is lost. */
export const loseReply: Interceptor = async (request) => {
  await request();
  throw new Error("conformance: the reply was lost");
};

/** The request never arrives. */
export const loseRequest: Interceptor = async () => {
  throw new Error("conformance: the request was lost");
};

/** Executes the request twice and returns the second reply, like a proxy or runtime that retries. */
export const executeTwice: Interceptor = async (request) => {
  await request();
  return request();
};

/** Applies `intercept` to the first request and `later` to all others. */
export function onFirstRequest(intercept: Interceptor, later: Interceptor = passThrough): Interceptor {
  return (request, number) => (number === 1 ? intercept : later)(request, number);
}

/** Wraps a transport in a `Tap`. */
export function createTap(inner: Transport, intercept: Interceptor = passThrough): Tap {
  const requests: Request[] = [];
  const keys = new Set<string>();

  async function send(touched: string[], request: Request): Promise<unknown> {
    for (const key of touched) keys.add(key);
    requests.push(request);
    return tapped.intercept(request, requests.length);
  }

  const transport: Transport = {
    set: (key, value, options) => send([key], async () => inner.set(key, value, options)),
    eval: (script, named, args) => send(named, async () => inner.eval(script, named, args)),
  };
  if (inner.getMany) transport.getMany = (named) => send(named, async () => inner.getMany?.(named));
  if (inner.server) transport.server = inner.server;
  if (inner.advice) transport.advice = inner.advice;
  if (inner.nodes) transport.nodes = () => inner.nodes?.() ?? [];

  const tapped: Tap = { transport, requests, keys, intercept };
  return tapped;
}
