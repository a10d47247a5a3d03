/** The other party of a recipe: a service in virtual time that can be slow, hang, or resolve with an error. */
import type { SimulatedApp } from "./simulated-app.ts";

export const MINUTE = 60_000;

export interface Reply {
  /** How long the call takes. `Infinity` makes it hang. */
  ms?: number;
  value?: unknown;
  /** Like an SDK that accepts no signal. */
  ignoresSignal?: boolean;
}

export interface Service {
  /** Give this to the example. Like `fetch`, it rejects with the reason of the `signal` in its last argument. */
  call(...args: unknown[]): Promise<unknown>;
  /** The last argument of each call. */
  calls: unknown[];
  /** The highest number of calls that were in progress together. */
  mostAtOnce: number;
}

/** Gives each call the next reply, and repeats the last one. */
export function service({ clock }: SimulatedApp, ...replies: Reply[]): Service {
  let running = 0;
  const self: Service = {
    calls: [],
    mostAtOnce: 0,
    async call(...args) {
      const { ms = 100, value, ignoresSignal }: Reply = replies[self.calls.length] ?? replies.at(-1) ?? {};
      const signal: AbortSignal | undefined = ignoresSignal ? undefined : Object(args.at(-1)).signal;
      self.calls.push(args.at(-1));
      self.mostAtOnce = Math.max(self.mostAtOnce, ++running);

      try {
        return await new Promise((resolve, reject) => {
          if (ms < Infinity) clock.timer(ms, () => resolve(value));
          signal?.addEventListener("abort", () => reject(signal.reason));
        });
      } finally {
        running--;
      }
    },
  };
  return self;
}

export const HANGS: Reply = { ms: Infinity };

/** A failure that is not thrown, as Resend's SDK reports it. */
export const REJECTED: Reply = { value: { error: { message: "Too many requests" } } };
