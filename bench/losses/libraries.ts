import type * as ioredisAdapter from "../../adapters/ioredis.ts";
import type * as upstashAdapter from "../../adapters/upstash.ts";
import type * as holdfast from "../../src/index.ts";
import { openIoredis } from "../contenders/clients.ts";
import type { Address } from "../contenders/contender.ts";
import { built } from "../support/built.ts";
import { fetchWithRetries, startRetryingGateway } from "./retries.ts";

/** holdfast's default. Every job ends long before its first renewal. */
const TTL = 30_000;

/** Resolves to false if the library reports that the lock was lost, and rejects if it reports an outage. */
export type Release = () => Promise<boolean>;

/** Makes one attempt, and resolves to undefined if the lock is held. */
export type TryAcquire = (name: string) => Promise<Release | undefined>;

export type Library = (address: Required<Address>, stack: AsyncDisposableStack) => Promise<TryAcquire>;

async function connectTcp(address: Address, stack: AsyncDisposableStack, options = {}) {
  const { client, close } = await openIoredis(address, options);
  stack.defer(close);
  return client.on("error", () => {});
}

async function connectRest({ url, token }: Required<Address>) {
  const { Redis } = await import("@upstash/redis");
  return new Redis({ url, token });
}

async function openHoldfast(transport: holdfast.Transport, stack: AsyncDisposableStack): Promise<TryAcquire> {
  const { createLocks } = await built<typeof holdfast>("index");
  const locks = createLocks(transport, { ttl: TTL, onEvent() {} });
  stack.defer(() => locks.close());

  return async (name) => {
    const lease = await locks.tryAcquire(name);
    return lease ? () => lease.release() : undefined;
  };
}

/** redlock rejects both if Redis has refused and if it has not responded. This rethrows the latter. */
async function expectRefusal(error: { attempts: Promise<{ votesAgainst: Map<unknown, Error> }>[] }): Promise<void> {
  const [cause] = (await error.attempts.at(-1))?.votesAgainst.values() ?? [];
  if (cause?.name !== "ResourceLockedError") throw error;
}

export const OURS: Record<string, Library> = {
  async "holdfast, ioredis"(address, stack) {
    const { clientOptions, ioredis } = await built<typeof ioredisAdapter>("ioredis");
    return openHoldfast(ioredis(await connectTcp(address, stack, clientOptions)), stack);
  },
  async "holdfast, @upstash/redis"(address, stack) {
    const { upstash } = await built<typeof upstashAdapter>("upstash");
    return openHoldfast(upstash(await connectRest(address)), stack);
  },
  async "holdfast, custom fetch"({ url, token }, stack) {
    const { upstash } = await built<typeof upstashAdapter>("upstash");
    return openHoldfast(upstash({ url, token, fetch: fetchWithRetries }), stack);
  },
  async "holdfast, retrying gateway"({ url, token }, stack) {
    const { upstash } = await built<typeof upstashAdapter>("upstash");
    const gateway = stack.adopt(await startRetryingGateway(url), (server) => server.close());
    return openHoldfast(upstash({ url: gateway.url, token }), stack);
  },
};

export const PEERS: Record<string, Library> = {
  async redlock(address, stack) {
    const { default: Redlock } = await import("redlock");
    const locks = new Redlock([await connectTcp(address, stack)]);
    return async (name) => {
      const lock = await locks.acquire([name], TTL, { retryCount: 0 }).catch(expectRefusal);
      return lock ? async () => Boolean(await lock.release().catch(expectRefusal)) : undefined;
    };
  },
  async "@upstash/lock"(address) {
    const { Lock } = await import("@upstash/lock");
    const redis = await connectRest(address);
    return async (name) => {
      const lock = new Lock({ redis, id: name, lease: TTL, retry: { attempts: 1, delay: 0 } });
      return (await lock.acquire()) ? () => lock.release() : undefined;
    };
  },
};
