import type * as ioredisAdapter from "../../adapters/ioredis.ts";
import type * as upstashAdapter from "../../adapters/upstash.ts";
import type * as upstashSubscribe from "../../adapters/upstash-subscribe.ts";
import type * as holdfast from "../../src/index.ts";
import { built } from "../support/built.ts";
import { openIoredis } from "./clients.ts";
import { type Contender, type Opened, type Place, TTL } from "./contender.ts";

interface Way {
  name: string;
  options?: holdfast.LocksOptions;
  /** Whether waiters over REST are notified by server-sent events. */
  events?: boolean;
  /** Whether requests over REST go through an `@upstash/redis` client. */
  hasClient?: boolean;
  /** Whether a cycle uses `request`. */
  requests?: boolean;
  /** How many replicas must confirm an acquisition. */
  replicas?: number | "all";
}

async function open(transport: holdfast.Transport, { options, requests }: Way, done: () => unknown): Promise<Opened> {
  const { createLocks } = await built<typeof holdfast>("index");
  // `request` renews its lease by default, so `take` does the same for these contenders.
  const locks = createLocks(transport, { ttl: TTL, wait: Number.POSITIVE_INFINITY, renew: requests, ...options });
  return {
    async take(name) {
      const lease = await locks.acquire(name);
      return () => lease.release();
    },
    ...(requests && { cycle: (name: string) => locks.request(name, () => undefined) }),
    async close() {
      await locks.close();
      await done();
    },
  };
}

function overTcp(way: Way): Contender {
  return {
    name: way.name,
    over: "TCP",
    async open(place) {
      const { ioredis } = await built<typeof ioredisAdapter>("ioredis");
      const { client, close } = await openIoredis(place);
      return open(ioredis(client as never, { replicas: way.replicas }), way, close);
    },
  };
}

function overRest(way: Way): Contender {
  return {
    name: way.name,
    over: "REST",
    async open({ url, token }: Place) {
      const { upstash } = await built<typeof upstashAdapter>("upstash");
      const { subscribe } = await built<typeof upstashSubscribe>("upstash-subscribe");
      const options = { url: url as string, token: token as string, ...(way.events && { subscribe }) };
      const { Redis } = await import("@upstash/redis");
      return open(upstash(way.hasClient ? new Redis(options) : options), way, () => {});
    },
  };
}

export const PLAIN = "holdfast";
export const UNFENCED = "holdfast, fence: false";
export const REQUEST = "holdfast, request";
export const UNFENCED_REQUEST = "holdfast, request, fence: false";
export const REPLICATED = "holdfast, replicas: 1";
export const ALL_REPLICAS = 'holdfast, replicas: "all"';
export const THROUGH_CLIENT = "holdfast, request, upstash(client)";
export const EVENTS = "holdfast, request, server-sent events";

const plain: Way = { name: PLAIN };
const unfenced: Way = { name: UNFENCED, options: { fence: false } };
const request: Way = { name: REQUEST, requests: true };
const unfencedRequest: Way = { name: UNFENCED_REQUEST, options: { fence: false }, requests: true };
const replicated: Way = { name: REPLICATED, replicas: 1 };
const allReplicas: Way = { name: ALL_REPLICAS, replicas: "all" };
const throughClient: Way = { name: THROUGH_CLIENT, requests: true, hasClient: true };
const events: Way = { name: EVENTS, requests: true, events: true };

export const OURS: readonly Contender[] = [
  ...[plain, unfenced, request, unfencedRequest, replicated, allReplicas].map(overTcp),
  ...[request, throughClient, events].map(overRest),
];
