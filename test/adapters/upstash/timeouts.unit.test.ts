// The REST adapter in virtual time, with a `fetch` that runs the JavaScript ports of the scripts.
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { portOf } from "../../../adapters/js-scripts/all.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { type Fetch, upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { outcome } from "../../support/outcome.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

interface GatewayOptions {
  /** How long each request is queued, in milliseconds. It is then executed even if it was aborted. */
  delay?: number;
  /** The command that gets HTTP 429. */
  rateLimited?: string;
  timeout?: number;
}

function gateway({ delay = 0, rateLimited, timeout }: GatewayOptions) {
  const data = new MemoryData(Date.now);
  const requests: { name: string; sentAt: number; signal: AbortSignal }[] = [];

  function execute([name, first = "", second = "", ...rest]: string[]): unknown {
    if (name === "SET") {
      if (data.get(first)) return null;
      data.set(first, second, Number(rest.at(-1)));
      return "OK";
    }

    const script = first.replace("#!lua flags=allow-key-locking", "");
    return portOf(script)?.(data, rest.slice(0, Number(second)) as [string, string], rest.slice(Number(second)));
  }

  const fetch: Fetch = async (_, { body, signal }) => {
    const command = JSON.parse(body);
    requests.push({ name: command[0], sentAt: performance.now(), signal });
    if (command[0] === rateLimited) return { status: 429, text: async () => "" };

    const result = await new Promise((resolve, reject) => {
      signal.onabort = () => reject(signal.reason);
      setTimeout(() => resolve(execute(command)), delay);
    });
    return { status: 200, text: async () => JSON.stringify({ result }) };
  };

  return {
    locks: createLocks(upstash({ url: "http://127.0.0.1", token: "token", fetch, timeout }), { ttl: "10m" }),
    requests,
    aborted: () => requests.map(({ signal }) => signal.aborted),
    isHeld: () => data.keys().some((key) => key.startsWith("lock:")),
  };
}

/** Lets the call and its cleanup end. */
async function settle<T>(call: Promise<T>) {
  const result = outcome(call);
  for (let seconds = 0; seconds < 90; seconds++) await vi.advanceTimersByTimeAsync(1000);
  return result;
}

test("the first unanswered fetch is aborted, and its repeat and the release stay open", async () => {
  const { locks, aborted, isHeld } = gateway({ delay: 12_000 });
  expect(await settle(locks.request("job", { wait: "1m" }, isHeld))).toMatchObject({ value: true });
  expect(aborted()).toEqual([true, false, false]);
  expect(isHeld()).toBe(false);
});

test("an explicit timeout also aborts a repeat", async () => {
  const { locks, aborted } = gateway({ delay: 12_000, timeout: 5000 });
  await settle(locks.acquire("job", { wait: "20s", ttl: "1m" }));
  expect(aborted().slice(0, 2)).toEqual([true, true]);
});

describe.each([true, false])("fence: %s", (fence) => {
  test.each(["10s", 0] as const)("a late call with wait: %s costs three requests and leaves no lock", async (wait) => {
    const { locks, requests, isHeld } = gateway({ delay: 12_000 });
    expect(await settle(locks.request("job", { fence, wait }, () => {}))).toMatchObject({ error: { code: "BACKEND" } });
    expect(requests).toHaveLength(3);
    expect(isHeld()).toBe(false);
  });

  test("a longer commandTimeout keeps the first fetch open", async () => {
    const { locks, aborted } = gateway({ delay: 12_000 });
    await settle(locks.request("job", { fence, wait: 0, commandTimeout: "20s" }, () => {}));
    expect(aborted()).toEqual([false, false]);
  });
});

test("after HTTP 429, a release sends nothing for a second", async () => {
  const { locks, requests } = gateway({ rateLimited: "EVAL" });
  await settle(locks.request("job", { fence: false, ttl: "30s" }, () => {}));

  const [, refused, next] = requests;
  expect(refused?.name).toBe("EVAL");
  expect(next!.sentAt - refused!.sentAt).toBeGreaterThanOrEqual(1000);
});
