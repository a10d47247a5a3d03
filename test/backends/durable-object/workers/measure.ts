import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { subscribe } from "../../../../adapters/upstash-subscribe.ts";
import { createLocks, type Locks, type Transport } from "../../../../src/index.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** The median, in milliseconds. */
async function median(times: number, measure: () => Promise<number>): Promise<number> {
  const found: number[] = [];
  for (let at = 0; at < times; at++) found.push(await measure());
  return found.sort((a, b) => a - b)[times >> 1] as number;
}

/** The time to acquire and release an uncontended lock. */
async function cycle(locks: Locks): Promise<number> {
  const began = performance.now();
  for (let at = 0; at < 20; at++) await locks.request("free", () => {});
  return (performance.now() - began) / 20;
}

/** The time from calling release until an idle waiter has the lock. */
async function wakeUp(locks: Locks): Promise<number> {
  const lease = await locks.acquire("passed");
  const next = locks.acquire("passed").then((waited) => ({ waited, at: performance.now() }));
  await sleep(150);
  const released = performance.now();
  await lease.release();
  const { waited, at } = await next;
  await waited.release();
  return at - released;
}

/** Counts the requests of a 20 s wait that times out, including its subscription. */
async function requestsOfWait(transport: Transport): Promise<number> {
  const { wakeups } = transport;
  let sent = 0;
  function counts<Args extends unknown[], Result>(send: (...args: Args) => Result) {
    return (...args: Args): Result => {
      sent++;
      return send(...args);
    };
  }
  const counted: Transport = {
    set: counts(transport.set),
    eval: counts(transport.eval),
    ...(wakeups && { wakeups: { ...wakeups, listen: counts(wakeups.listen) } }),
  };
  await createLocks(transport).acquire("held", { ttl: "5m" });
  await createLocks(counted)
    .acquire("held", { wait: "20s" })
    .catch(() => {});
  return sent;
}

/** The milliseconds per turn when `callers` concurrent waiters each take one turn. */
async function crowd(locks: Locks, callers: number): Promise<number> {
  const lease = await locks.acquire("crowd");
  const waits = Array.from({ length: callers }, () => locks.request("crowd", { wait: "10m" }, () => {}));
  while (((await locks.query("crowd")).waiting ?? 0) < callers) await sleep(100);
  const began = performance.now();
  await lease.release();
  await Promise.all(waits);
  return (performance.now() - began) / callers;
}

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace }): Promise<Response> {
    const { rest, callers } = (await request.json()) as { rest?: { url: string; token: string }; callers: number[] };
    const transport = rest ? upstash({ ...rest, subscribe }) : durableObject(env.LOCKS);
    const locks = createLocks(transport, { ttl: "5m", wait: "5m", commandTimeout: "1m" });
    await locks.request("free", () => {});
    const result: Record<string, number> = {
      "a cycle": await median(15, () => cycle(locks)),
      "from a release to the next holder": await median(15, () => wakeUp(locks)),
    };
    result["requests of a wait of 20 s"] = await requestsOfWait(transport);
    for (const count of callers) result[`a turn, ${count} waiters`] = await crowd(locks, count);
    return Response.json(result);
  },
};
