// When the REST adapter avoids its old connections, with a mock of `fetch` and fake timers.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type UpstashOptions, upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFetch } from "../../support/own-fetch.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Deno's clients are numbered from 1. */
type Route = "usual" | "unpooled" | number;

interface Network {
  url: string;
  /** The route of each request so far. */
  routes: Route[];
  silent: Set<Route>;
  failing: Set<Route>;
  /** The routes whose responses have another status than 200. */
  statuses: Map<Route, number>;
  /** Sends a request with a new adapter, and lets `ms` pass. */
  send(ms: number, options?: Partial<UpstashOptions>): Promise<void>;
}

function stubDeno(): { closed: number[] } {
  const closed: number[] = [];
  let clients = 0;
  function createHttpClient() {
    const id = ++clients;
    return { id, close: () => closed.push(id) };
  }
  vi.stubGlobal("Deno", { createHttpClient });
  return { closed };
}

/** The usual route is silent at first. */
function withNetwork(work: (network: Network) => Promise<void>): Promise<void> {
  const requests: Promise<unknown>[] = [];
  const network: Network = {
    url: `https://${crypto.randomUUID()}.invalid`,
    routes: [],
    silent: new Set(["usual"]),
    failing: new Set(),
    statuses: new Map(),
    async send(ms, options) {
      const transport = upstash({ url: network.url, token: "token", ...options });
      requests.push(outcome(transport.set("key", "token", { nx: true, px: 1000 })));
      await vi.advanceTimersByTimeAsync(ms);
    },
  };

  async function respond(_: unknown, { client, keepalive, signal }: RequestInit & { client?: { id: number } } = {}) {
    const route = client?.id ?? (keepalive === false ? "unpooled" : "usual");
    network.routes.push(route);
    if (network.failing.has(route)) throw new TypeError("fetch failed");
    if (network.silent.has(route)) await new Promise((_, reject) => signal?.addEventListener("abort", reject));
    return { status: network.statuses.get(route) ?? 200, text: async () => '{"result":"OK"}' } as Response;
  }

  return withOwnFetch(respond, async () => {
    await work(network);
    await vi.advanceTimersByTimeAsync(5000);
    await Promise.all(requests);
  });
}

test("requests take a detour once one has had no response for 3 seconds", () =>
  withNetwork(async ({ send, routes }) => {
    stubDeno();

    for (const ms of [2999, 1, 10_000, 0]) await send(ms);

    expect(routes).toEqual(["usual", "usual", 1, 1]);
  }));

test("a shorter timeout counts as silence too", () =>
  withNetwork(async ({ send, routes }) => {
    stubDeno();

    await send(1000, { timeout: 1000 });
    await send(0);

    expect(routes).toEqual(["usual", 1]);
  }));

test("timely responses and errors start no detour", () =>
  withNetwork(async ({ send, routes, silent, failing }) => {
    stubDeno();
    silent.clear();

    await send(10_000);
    failing.add("usual");
    await send(10_000);
    await send(0);

    expect(new Set(routes)).toEqual(new Set(["usual"]));
  }));

test.each<[string, () => Partial<UpstashOptions>]>([
  ["a custom fetch", () => ({ fetch })],
  ["plain HTTP", () => ({ url: "http://locks.invalid", allowHttp: true })],
])("%s gets no detour", (_, getOptions) =>
  withNetwork(async ({ send, routes }) => {
    stubDeno();

    await send(5000, getOptions());
    await send(0, getOptions());

    expect(routes).toEqual(["usual", "usual"]);
  }),
);

test("a detour is abandoned if its first request fails, which is resent", () =>
  withNetwork(async ({ send, routes, silent, failing }) => {
    const { closed } = stubDeno();
    failing.add(1);
    await send(5000);

    silent.clear();
    await send(0);

    expect(routes).toEqual(["usual", 1, "usual"]);
    expect(closed).toEqual([1]);
  }));

test.for([401, 403])("a detour is abandoned if its first response is a %i", (status) =>
  withNetwork(async ({ send, routes, silent, statuses }) => {
    stubDeno();
    statuses.set(1, status);
    await send(5000);

    silent.clear();
    await send(0);
    await send(0);

    expect(routes).toEqual(["usual", 1, "usual"]);
  }),
);

test("a detour that has worked outlasts a refusal", () =>
  withNetwork(async ({ send, routes, statuses }) => {
    stubDeno();
    await send(5000);
    await send(0);

    statuses.set(1, 401);
    await send(0);
    await send(0);

    expect(routes).toEqual(["usual", 1, 1, 1]);
  }));

test("a detour that never responds takes turns with the usual route", () =>
  withNetwork(async ({ send, routes, silent }) => {
    stubDeno();
    silent.add(1);

    for (let request = 0; request < 4; request++) await send(5000);

    expect(routes).toEqual(["usual", 1, "usual", 2]);
  }));

test("a detour that has worked outlasts an error", () =>
  withNetwork(async ({ send, routes, failing }) => {
    stubDeno();
    await send(5000);
    await send(0);

    failing.add(1);
    await send(0);

    expect(new Set(routes.slice(1))).toEqual(new Set([1]));
  }));

test("a detour that goes silent is replaced once, and closed", () =>
  withNetwork(async ({ send, routes, silent }) => {
    const { closed } = stubDeno();
    await send(5000);
    await send(0);

    silent.add(1);
    for (const ms of [1000, 2000, 10_000, 0]) await send(ms);

    expect(routes).toEqual(["usual", 1, 1, 1, 2, 2]);
    expect(closed).toEqual([1]);
  }));

test("Bun returns to its pool after a response", () =>
  withNetwork(async ({ send, routes }) => {
    vi.stubGlobal("Bun", {});

    for (const ms of [5000, 0, 0]) await send(ms);

    expect(routes).toEqual(["usual", "unpooled", "usual"]);
  }));

test("a subscription takes the detour too", () =>
  withNetwork(async ({ url, send, routes }) => {
    stubDeno();
    await send(5000);

    await outcome(subscribe({ url, token: "token" }).listen("channel", () => {}));

    expect(routes).toEqual(["usual", 1]);
  }));
