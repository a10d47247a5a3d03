import type { Transport } from "holdfast";

/** A transport that tracks its requests in flight. */
export interface Tracked {
  transport: Transport;
  /** Resolves when all requests that are currently in flight have settled. */
  settled(): Promise<void>;
}

/**
 * A call that times out stops waiting for its request, which continues until the adapter's own timeout. A test that
 * checks for leaks must wait for that request to end.
 */
export function tracked({ set, eval: run, nodes }: Transport): Tracked {
  const sent = new Set<Promise<unknown>>();
  function track<Args extends unknown[]>(call: (...args: Args) => Promise<unknown>) {
    return (...args: Args): Promise<unknown> => {
      const request = call(...args);
      sent.add(request);
      const over = () => sent.delete(request);
      request.then(over, over);
      return request;
    };
  }
  const transport: Transport = { set: track(set), eval: track(run) };
  if (nodes) transport.nodes = nodes;
  return {
    transport,
    async settled() {
      await Promise.allSettled(sent);
    },
  };
}
