import type { Wakeups } from "../../src/api/transport.ts";
import { noStore } from "./no-store.ts";

/** The part of `fetch` that the adapter uses. The platform's `fetch` fits. */
export type Fetch = (
  url: string,
  init: {
    method: "POST";
    headers: Record<string, string>;
    body: string;
    redirect: "manual";
    signal: AbortSignal;
    cache?: "no-store";
  },
) => Promise<{
  /** The HTTP status code. */
  status: number;
  /** The whole body. */
  text(): Promise<string>;
}>;

/** How to reach an Upstash database by REST: options of {@link upstash}. */
export interface UpstashOptions {
  /** `UPSTASH_REDIS_REST_URL`: an https address; http only for a loopback address, or with `allowHttp`. */
  url: string;
  /** `UPSTASH_REDIS_REST_TOKEN`. The read-only token is not enough. */
  token: string;
  /** Used instead of the platform's. @default the platform's `fetch`, looked up at each request */
  fetch?: Fetch | undefined;
  /** Milliseconds, from 1 up, after which a request is aborted. Redis may have executed it. @default 5000 */
  timeout?: number | undefined;
  /** Allow `http:` to other machines, which shows the token to the network: for a private one. @default false */
  allowHttp?: boolean | undefined;
  /**
   * `subscribe` of `holdfast/upstash-subscribe`: a message wakes a caller that waits, over a stream. For runtimes that can
   * hold a stream open.
   * @default none: waiting callers poll
   */
  subscribe?: ((options: UpstashOptions) => Wakeups) | undefined;
}

const LOOPBACK = /^http:\/\/(localhost|127\.[\d.]+|\[::1\])([:/]|$)/;

function check(options: UpstashOptions): void {
  const { url, token, allowHttp, timeout = 1 } = Object(options) as UpstashOptions;
  const demand = (right: unknown, otherwise: string) => {
    if (!right) throw new TypeError(`upstash(): ${otherwise}.`);
  };
  demand(options, "pass { url, token } or an @upstash/redis client");
  demand(
    /^https?:\/\/[^\s@]+$/.test(url),
    '"url" must be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel',
  );
  const hidden = /^https/.test(url) || allowHttp || LOOPBACK.test(url);
  demand(hidden, 'http: would expose the token. Use https: or set "allowHttp"');
  const fine = typeof token === "string" && /^[!#-&(-~]+$/.test(token);
  demand(
    fine,
    '"token" is empty or contains quotes or spaces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel',
  );
  demand(timeout >= 1, '"timeout" must be at least 1 (in milliseconds)');
}

/** Sends a command by REST. Marks an error `definitive` if the server executed nothing. */
export function rest(options: UpstashOptions): (command: string[]) => Promise<unknown> {
  check(options);
  const { url, token, timeout = 5000 } = options;

  return async (command) => {
    // Frameworks replace the global `fetch`, so read it at each call. Workers refuse to run it as a method.
    const send: Fetch = options.fetch ?? fetch;
    const controller = new AbortController();
    const timer = setTimeout(() => controller.abort(), Math.min(timeout, 2 ** 31 - 1));
    try {
      const response = await send(url, {
        method: "POST",
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: JSON.stringify(command),
        redirect: "manual",
        signal: controller.signal,
        ...noStore(),
      });
      return read(response.status, await response.text());
    } catch (error) {
      throw controller.signal.aborted ? new Error(`no response within ${timeout} ms`) : error;
    } finally {
      clearTimeout(timer);
    }
  };
}

function read(status: number, text: string): unknown {
  let body: { result?: unknown; error?: unknown } = {};
  try {
    body = Object(JSON.parse(text));
  } catch {}
  const { result, error } = body;
  if (status === 200 && result !== undefined) return result;
  // A 400 has Redis' own error, with its code in front. Other refusals are the gateway's, which then executes nothing.
  const message =
    status === 400 && error ? `${error}` : `HTTP ${status}: ${error ?? "the response is not from Upstash"}`;
  throw Object.assign(new Error(message), { definitive: !!error && status > 400 && status < 500 });
}
