/** What can happen to a call for a lock. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, vi } from "vitest";
import type { Caller, Outcome, Situation } from "./caller.ts";

const HOLDER_STEP = 50;

async function holdLock({ observer, key }: Caller): Promise<void> {
  await observer.set(key, "holder", "EX", 600);
}

/** Makes simple-redis-mutex try again, which otherwise only polls every 10 seconds. */
async function notifyWaiter({ observer, key }: Caller): Promise<void> {
  await observer.publish("@simple-redis-mutex:locks-releases", JSON.stringify({ key }));
}

async function releaseLock(caller: Caller): Promise<void> {
  await Promise.all([caller.observer.del(caller.key), notifyWaiter(caller)]);
}

/** Sleeps in short steps, so that a stall cannot end the hold before the caller has used up its attempts. */
async function sleepInSteps(ms: number): Promise<void> {
  const latest = Date.now() + ms + 3000;
  for (let slept = 0; slept < ms && Date.now() < latest; slept += HOLDER_STEP) await sleep(HOLDER_STEP);
}

async function failFor(ms: number, { proxy }: Caller): Promise<{ recovered: Promise<void> }> {
  await proxy.refuse();
  const recovered = sleep(ms).then(() => proxy.listen());

  // node-redis fails a command that it sends before it has noticed the outage.
  await sleepInSteps(100);
  return { recovered };
}

/** The hold ends once the caller has had this many responses, however slow the machine is. */
export function heldForRequests(count: number): Situation<Outcome> {
  return async (caller) => {
    await holdLock(caller);
    let responses = 0;
    caller.onResponse = () => {
      responses++;
      if (responses < count) void notifyWaiter(caller);
      if (responses === count) void releaseLock(caller);
    };

    return caller.run();
  };
}

/** The hold lasts `ms` from the caller's first attempt. */
export function heldFor(ms: number): Situation<Outcome> {
  return async (caller) => {
    await holdLock(caller);
    let released: Promise<void> | undefined;
    caller.onResponse = () => {
      released ??= sleepInSteps(ms).then(() => releaseLock(caller));
    };

    return caller.run().finally(() => released);
  };
}

export function outageAtAcquisition(ms: number): Situation<Outcome> {
  return async (caller) => {
    const { recovered } = await failFor(ms, caller);

    return caller.run().finally(() => recovered);
  };
}

/** Resolves to the longest time, in seconds, for which a key of the lock outlasts its release. */
export const leftoverLifetime: Situation<number> = async ({ run, observer, key }) => {
  await run();

  const lifetimes = await Promise.all((await observer.keys(`*${key}`)).map((leftover) => observer.ttl(leftover)));
  return Math.max(0, ...lifetimes);
};

export function outageAtRelease(ms: number): Situation<Outcome> {
  return async (caller) => {
    let recovered: Promise<void> | undefined;
    async function work(): Promise<void> {
      ({ recovered } = await failFor(ms, caller));
    }

    return caller.run(work).finally(() => recovered);
  };
}

/** Resolves to whether the lock was acquired with this expiry, which is how long a crash would leave it held. */
export function expiresAfter(seconds: number): Situation<boolean> {
  return async ({ run, observer, key }) => {
    const startedAt = Date.now();
    let timeLeft = 0;
    await run(async () => {
      timeLeft = await observer.pttl(key);
    });

    const timeUsed = seconds * 1000 - timeLeft;
    return timeUsed >= 0 && timeUsed <= Date.now() - startedAt + 1;
  };
}

/** Advances the fake timers by a second, and the key's expiry with them. Resolves to whether the key still exists. */
async function skipSecond({ observer, key, flush }: Caller): Promise<boolean> {
  const shorten =
    "redis.call('PEXPIRE', KEYS[1], redis.call('PTTL', KEYS[1]) - 1000) return redis.call('EXISTS', KEYS[1])";
  const exists = await observer.eval(shorten, 1, key);

  await vi.advanceTimersByTimeAsync(1000);
  await flush();
  return exists === 1;
}

/** Resolves to whether the lock is still held at the end of the work, which takes fake time. */
export function workingFor(seconds: number): Situation<boolean> {
  return async (caller) => {
    let isHeld = false;
    async function work(): Promise<void> {
      const token = await caller.observer.get(caller.key);
      isHeld = token !== null;
      for (let second = 0; second < seconds && isHeld; second++) isHeld = await skipSecond(caller);

      // redlock 5 would keep retrying the release of an expired lock.
      if (!isHeld) await caller.observer.set(caller.key, token ?? "");
    }

    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"] });
    const outcome = await caller.run(work).finally(() => vi.useRealTimers());

    expect(outcome).toBe("ran");
    return isHeld;
  };
}
