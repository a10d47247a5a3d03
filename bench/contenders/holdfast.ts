import type * as ioredisAdapter from "../../adapters/ioredis.ts";
import type * as upstashAdapter from "../../adapters/upstash.ts";
import type * as upstashSubscribe from "../../adapters/upstash-subscribe.ts";
import type * as holdfast from "../../src/index.ts";
import { built } from "../support/built.ts";
import { openIoredis } from "./clients.ts";
import { type Address, type Contender, type LockClient, type Release, TTL } from "./contender.ts";

interface Variant {
  name: string;
  options?: holdfast.LocksOptions;
  /** Whether waiters over REST are notified by server-sent events. */
  events?: boolean;
  /** Whether requests over REST go through an `@upstash/redis` client. */
  hasClient?: boolean;
  /** Whether a cycle uses `request`. */
  usesRequest?: boolean;
  /** How many replicas must confirm an acquisition. */
  replicas?: number | "all";
}

async function open(
  transport: holdfast.Transport,
  { options, usesRequest }: Variant,
  done: () => unknown,
): Promise<LockClient> {
  const { createLocks } = await built<typeof holdfast>("index");
  const locks = createLocks(transport, { ttl: TTL, wait: Number.POSITIVE_INFINITY, ...options });

  async function acquire(names: string | string[]): Promise<Release> {
    const lease = await locks.acquire(names);
    return () => lease.release();
  }

  return {
    acquire,
    acquireAll: acquire,
    ...(usesRequest && { cycle: (name: string) => locks.request(name, () => undefined) }),
    async close() {
      await locks.close();
      await done();
    },
  };
}

function overTcp(variant: Variant): Contender {
  return {
    name: variant.name,
    protocol: "TCP",
    async open(address) {
      const { clientOptions, ioredis } = await built<typeof ioredisAdapter>("ioredis");
      const { client, close } = await openIoredis(address, clientOptions);
      return open(ioredis(client as never, { replicas: variant.replicas }), variant, close);
    },
  };
}

function overRest(variant: Variant): Contender {
  return {
    name: variant.name,
    protocol: "REST",
    async open({ url, token }: Address) {
      const { upstash } = await built<typeof upstashAdapter>("upstash");
      const { subscribe } = await built<typeof upstashSubscribe>("upstash-subscribe");
      const options = { url: url as string, token: token as string, ...(variant.events && { subscribe }) };
      const { Redis } = await import("@upstash/redis");
      return open(upstash(variant.hasClient ? new Redis(options) : options), variant, () => {});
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

const plain: Variant = { name: PLAIN };
const unfenced: Variant = { name: UNFENCED, options: { fence: false } };
const request: Variant = { name: REQUEST, usesRequest: true };
const unfencedRequest: Variant = { name: UNFENCED_REQUEST, options: { fence: false }, usesRequest: true };
const replicated: Variant = { name: REPLICATED, replicas: 1 };
const allReplicas: Variant = { name: ALL_REPLICAS, replicas: "all" };
const throughClient: Variant = { name: THROUGH_CLIENT, usesRequest: true, hasClient: true };
const events: Variant = { name: EVENTS, usesRequest: true, events: true };

export const HOLDFAST_VARIANTS: readonly Contender[] = [
  ...[plain, unfenced, request, unfencedRequest, replicated, allReplicas].map(overTcp),
  ...[request, throughClient, events].map(overRest),
];
