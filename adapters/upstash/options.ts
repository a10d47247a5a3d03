import type { Wakeups } from "../../src/api/transport.ts";
import { isLoopback } from "./loopback.ts";

/** The subset of `fetch` that the adapter uses. The global `fetch` satisfies this type. */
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
  /** A `Headers` object. Without one, a lagging replica can make a multi-key lock take its names one by one. */
  headers?: unknown;
  /** Resolves to the response body. */
  text(): Promise<string>;
}>;

/** Options for {@link upstash}: how to connect to an Upstash database over REST. */
export interface UpstashOptions {
  /**
   * The value of `UPSTASH_REDIS_REST_URL`. It must use HTTPS, unless it is a loopback address or `allowHttp` is set.
   */
  url: string;
  /** The value of `UPSTASH_REDIS_REST_TOKEN`. The read-only token does not work. */
  token: string;
  /**
   * A custom `fetch` implementation. The adapter only works around a dead connection with the global one, so on Node.js
   * and Deno, turn off HTTP/2 in yours. Otherwise, one dead connection can fail every lock for minutes.
   *
   * If your requests have to go through a proxy, pass your `fetch` here instead of wrapping the global one, because the
   * workaround can bypass such a wrapper's proxy.
   * @default the global `fetch`, looked up on each request
   */
  fetch?: Fetch | undefined;
  /**
   * The request timeout in milliseconds, at least 1. Redis may still have executed a request that timed out.
   *
   * By default, an unanswered request is repeated once, and then only rarely, so that an overloaded database can catch
   * up. If several connections go silent together, a call can therefore run out of `wait`, or a released lock can stay
   * held until its TTL ends. On a network that drops idle connections, pass `5000`, which gives up that protection.
   * @default 5000, or as long as holdfast waits for the response if that is longer
   */
  timeout?: number | undefined;
  /**
   * Allows `http:` URLs for remote hosts. This sends the token unencrypted, so use it only on a private network.
   * @default false
   */
  allowHttp?: boolean | undefined;
  /**
   * Pass `subscribe` from `holdfast/upstash-subscribe` to notify waiters through pub/sub. It needs a runtime that can
   * keep a streaming response open.
   * @default none, so waiters poll
   */
  subscribe?: ((options: UpstashOptions) => Wakeups) | undefined;
  /**
   * Whether to notify waiters, which needs `subscribe`. With `false`, they poll.
   * @default true if `subscribe` is set
   */
  wakeups?: boolean | undefined;
}

export type Credentials = Pick<UpstashOptions, "url" | "token">;

const HTTP_URL_WITHOUT_LOGIN = /^https?:\/\/[^\s@]+$/;
const ASCII_WITHOUT_QUOTES_OR_SPACES = /^[!#-&(-~]+$/;

/** Validates the options. Trims the URL and token, because a secret often ends with the newline of its file. */
export function parseCredentials(options: UpstashOptions): Credentials {
  check(options, "pass { url, token } or an @upstash/redis client");
  const { allowHttp, timeout = 1 } = options;
  const url = String(options.url).trim();
  const token = typeof options.token === "string" ? options.token.trim() : "";

  for (const name of ["url", "token"] as const) {
    const value = options[name] as { get?: unknown } | undefined;
    check(!value?.get, `"${name}" is a Secrets Store binding. Pass its value: await binding.get()`);
  }

  check(
    HTTP_URL_WITHOUT_LOGIN.test(url),
    '"url" must be an https URL. Use UPSTASH_REDIS_REST_URL, or KV_REST_API_URL on Vercel',
  );
  const isSchemeAllowed = url.startsWith("https") || allowHttp || isLoopback(url);
  check(isSchemeAllowed, 'http: would expose the token. Use https: or set "allowHttp"');

  check(
    ASCII_WITHOUT_QUOTES_OR_SPACES.test(token),
    '"token" is empty or contains quotes or spaces. Use UPSTASH_REDIS_REST_TOKEN, or KV_REST_API_TOKEN on Vercel',
  );
  check(timeout >= 1, '"timeout" must be at least 1 (in milliseconds)');

  return { url, token };
}

function check(condition: unknown, message: string): void {
  if (!condition) throw new TypeError(`upstash(): ${message}.`);
}
