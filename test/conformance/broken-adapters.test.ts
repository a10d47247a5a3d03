// In virtual time, because the suite allows for slow responses, and waits 25 seconds for a message.
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { MemoryTransport } from "../../adapters/memory.ts";
import { memory } from "../../adapters/memory.ts";
import { conformance } from "../../src/conformance/index.ts";
import { sleep } from "../../src/conformance/time.ts";
import type { Transport, Wakeups } from "../../src/index.ts";
import { createLocks } from "../../src/index.ts";
import { fullSuite } from "../support/scenarios/on-sources.ts";
import type { Suite } from "../support/scenarios/suite.ts";
import { inVirtualTime } from "../support/scenarios/virtual-time.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Runs the suite, or the tests that match `only`, and returns the name and message of each failure. */
async function failures(transport: () => Transport, only = /^/, suite: Suite = conformance): Promise<string[]> {
  const chosen: { name: string; fn: () => Promise<void> }[] = [];
  suite({ test: (name, fn) => only.test(name) && chosen.push({ name, fn }), transport });
  expect(chosen.length, `tests called ${only}`).toBeGreaterThan(0);

  const failed: string[] = [];
  for (const { name, fn } of chosen) await inVirtualTime(fn).catch((error) => failed.push(`${name}: ${error.message}`));
  return failed;
}

const exactly = (name: string) => new RegExp(`^${RegExp.escape(name)}$`);

type Wrong = (inner: MemoryTransport) => Partial<Transport>;

const twice: Wrong = (inner) => ({
  set: (...args) => inner.set(...args).then(() => inner.set(...args)),
  eval: (...args) => inner.eval(...args).then(() => inner.eval(...args)),
});

const limitTo32Bits = (arg: string) => (/^\d+$/.test(arg) ? `${Math.min(Number(arg), 2 ** 31 - 1)}` : arg);

const SET_NX = 'port: set returns "OK" for a new key and null for an existing one';
const SET_PX = "port: set uses px as the TTL in milliseconds";
const VALUE_UNCHANGED = "port: set stores the value unchanged, and eval reads it back";
const ARRAYS = "port: eval returns arrays of strings and integers";

const WRONG: readonly (readonly [what: string, wrong: Wrong, caughtBy: string, message: RegExp])[] = [
  ["fails in eval", () => ({ eval: () => Promise.reject(new TypeError("a typo")) }), ARRAYS, /a typo/],
  ["hangs in eval", () => ({ eval: () => new Promise(() => {}) }), ARRAYS, /no reply arrived/],
  [
    "limits numeric arguments to 32 bits",
    (inner) => ({ eval: (script, keys, args) => inner.eval(script, keys, args.map(limitTo32Bits)) }),
    "locks: one caller computes a single flight, and all get its result",
    /the result after a rejected one/,
  ],
  [
    "ignores nx",
    (inner) => ({
      async set(key, value, options) {
        await createLocks(inner, { prefix: "" }).forceRelease(key);
        return inner.set(key, value, options);
      },
    }),
    SET_NX,
    /set\(\) of an existing key: expected null, got "OK"/,
  ],
  [
    "checks for the key before it sets it",
    (inner) => ({
      async set(key, value, options) {
        if ((await createLocks(inner, { prefix: "" }).query(key)).held) return null;
        return (await inner.set(key, value, options)) ?? "OK";
      },
    }),
    SET_NX,
    /concurrent set\(\) calls created one key: expected 1, got 4/,
  ],
  [
    "always returns OK",
    (inner) => ({ set: async (...args) => (await inner.set(...args)) ?? "OK" }),
    SET_NX,
    /set\(\) of an existing key: expected null, got "OK"/,
  ],
  [
    "returns a BigInt from set",
    (inner) => ({ set: async (...args) => ((await inner.set(...args)) ? 1n : null) }),
    SET_NX,
    /set\(\) of a new key: expected "OK", got 1$/,
  ],
  ["sends everything twice", twice, SET_NX, /set\(\) of a new key: expected "OK", got null/],
  [
    "ignores px",
    (inner) => ({ set: (key, value) => inner.set(key, value, { nx: true, px: 1e12 }) }),
    SET_PX,
    /px: 5499 has \d+ ms left/,
  ],
  [
    "shortens px",
    (inner) => ({ set: (key, value, { px }) => inner.set(key, value, { nx: true, px: px / 5 }) }),
    SET_PX,
    /px: 5499 has only \d+ ms left/,
  ],
  [
    "rounds px down to whole seconds",
    (inner) => ({ set: (key, value, { px }) => inner.set(key, value, { nx: true, px: px - (px % 1000) }) }),
    SET_PX,
    /px: 5499 has only \d+ ms left/,
  ],
  [
    "truncates values at a line break",
    (inner) => ({ set: (key, value, options) => inner.set(key, value.split(/[\r\n]/)[0] as string, options) }),
    VALUE_UNCHANGED,
    /expected "two\\nlines/,
  ],
  [
    "writes Latin-1",
    (inner) => ({ set: (key, value, options) => inner.set(key, value.replace(/[^\0-\xff]/g, "?"), options) }),
    VALUE_UNCHANGED,
    /expected "naïve ☃ 🔒", got "naïve \?/,
  ],
  [
    "swallows errors as null",
    (inner) => ({ eval: (...args) => inner.eval(...args).catch(() => null) }),
    "port: eval rejects when the script is invalid",
    /expected a rejection, got null/,
  ],
  [
    "rejects with strings",
    (inner) => ({ eval: (...args) => inner.eval(...args).catch((error) => Promise.reject(error.message)) }),
    "port: eval rejects when the script is invalid",
    /must reject with an Error/,
  ],
  [
    "returns the reply to another request",
    (inner) => {
      let last: unknown = null;
      return {
        async set(...args) {
          const before = last;
          last = await inner.set(...args);
          return before;
        },
      };
    },
    "port: concurrent requests get their own replies",
    /the reply to concurrent set\(\) \d+ of 10/,
  ],
  [
    "swaps the replies of concurrent scripts",
    (inner) => {
      const replies: Promise<unknown>[] = [];
      return {
        async eval(...args) {
          replies.push(inner.eval(...args));
          await sleep(1);
          return replies.pop();
        },
      };
    },
    "port: concurrent requests get their own replies",
    /the reply to concurrent query\(\) \d+ of 10/,
  ],
  [
    "gives each token its own keys",
    (inner) => ({
      async eval(script, keys, args) {
        // The replies arrive one by one, as they do over HTTP.
        await sleep(1);
        return inner.eval(
          script,
          keys.map((key) => key + args[0]),
          args,
        );
      },
    }),
    "locks: competing callbacks run one at a time",
    /concurrent callbacks: expected 1, got \d+/,
  ],
  [
    "returns arrays as JSON",
    (inner) => ({ eval: async (...args) => JSON.stringify(await inner.eval(...args)) }),
    ARRAYS,
    /script's array, but returned "\[/,
  ],
  [
    "prefixes keys only in set",
    (inner) => ({ set: (key, value, options) => inner.set(`app:${key}`, value, options) }),
    "locks: holdfast excludes another library, with fencing",
    /their SET NX PX while we hold the lock: expected null, got "OK"/,
  ],
  [
    "hides the reach of the receipts",
    (inner) => ({
      async eval(...request) {
        const reply = await inner.eval(...request);
        return Array.isArray(reply) && reply[0] === "gone" ? ["gone", -1, "", "="] : reply;
      },
    }),
    "locks: a release reports that its key was deleted",
    /request\(\) whose key was deleted/,
  ],
  [
    "caches replies",
    (inner) => {
      const known = new Map<string, unknown>();
      return {
        async eval(script, keys, args) {
          const request = JSON.stringify([script, keys, args]);
          if (!known.has(request)) known.set(request, await inner.eval(script, keys, args));
          return known.get(request);
        },
      };
    },
    "locks: query reports the holder without changing the lock",
    /held: expected true, got false/,
  ],
];

test.each(WRONG)("the suite catches an adapter that %s", async (_, wrong, caughtBy, message) => {
  const inner = memory();
  const [failure, ...others] = await failures(
    () => ({ set: inner.set, eval: inner.eval, ...wrong(inner) }),
    exactly(caughtBy),
  );
  expect(others).toEqual([]);
  expect(failure).toMatch(message);
});

test("the suite catches two clients that use different backends", async () => {
  expect((await failures(() => memory(), exactly(SET_NX))).join()).toMatch(
    /by a second client: expected null, got "OK"/,
  );
});

test("every test fails with the original error if the transport cannot be created", async () => {
  const refused = () => {
    throw new Error("no address");
  };
  const failed = await failures(refused);
  expect(failed.length).toBeGreaterThan(30);
  for (const failure of failed) expect(failure).toMatch(/: no address$/);
});

test.each<[string, Wakeups["listen"], RegExp]>([
  ["always rejects", () => Promise.reject(new Error("no pub/sub")), /must subscribe, but rejected .* no pub\/sub/],
  ["delivers nothing", async () => () => {}, /delivered no message/],
])("the suite catches an adapter whose listen %s", async (_, listen, message) => {
  const transport = { ...memory(), wakeups: { listen } };
  expect(await failures(() => transport)).toEqual([expect.stringMatching(message)]);
});

test("an adapter passes although its first subscription times out", async () => {
  const inner = memory();
  const listen = vi
    .fn((inner.wakeups as Wakeups).listen)
    .mockImplementationOnce(() => new Promise((_, reject) => setTimeout(reject, 2000, new Error("timed out"))));

  expect(await failures(() => ({ set: inner.set, eval: inner.eval, wakeups: { listen } }))).toEqual([]);
});

/** Unsubscribing ends all listeners of the channel, like `unsubscribe(channel)` in node-redis. */
function sharingSubscriptions(claims: Partial<Wakeups>, send = (command: () => void) => command()): Transport {
  const inner = memory();
  const channels = new Map<string, (() => void)[]>();
  const listen: Wakeups["listen"] = async (channel, onMessage) => {
    const unsubscribe = await (inner.wakeups as Wakeups).listen(channel, onMessage);
    channels.set(channel, [...(channels.get(channel) ?? []), unsubscribe]);
    return () =>
      send(() => {
        for (const each of channels.get(channel)?.splice(0) ?? []) each();
      });
  };
  return { set: inner.set, eval: inner.eval, wakeups: { listen, ...claims } };
}

/** Claims independent listeners, but only ever calls one of each channel. */
function callingOneListener(choose: (listeners: Listener[]) => Listener | undefined): Transport {
  const inner = memory();
  const listeners: Listener[] = [];
  const listen: Wakeups["listen"] = (channel, onMessage) => {
    listeners.push({ channel, onMessage });
    return (inner.wakeups as Wakeups).listen(channel, (message) => {
      const chosen = choose(listeners.filter((each) => each.channel === channel));
      if (chosen?.onMessage === onMessage) onMessage(message);
    });
  };
  return { set: inner.set, eval: inner.eval, wakeups: { listen, independent: true } };
}

interface Listener {
  channel: string;
  onMessage(message: string): void;
}

test("an adapter that unsubscribes whole channels passes, as do its single flights", async () => {
  const transport = sharingSubscriptions({});
  expect(await failures(() => transport, /^(port|locks|single flight):/, fullSuite)).toEqual([]);
});

test.each<[string, () => Transport]>([
  ["unsubscribes whole channels", () => sharingSubscriptions({ independent: true })],
  ["does so after a round trip", () => sharingSubscriptions({ independent: true }, (run) => setTimeout(run, 20))],
  ["ignores a further listener", () => callingOneListener((listeners) => listeners[0])],
  ["replaces the earlier listener", () => callingOneListener((listeners) => listeners.at(-1))],
])("the suite catches an adapter that claims independent listeners, but %s", async (_, createTransport) => {
  const transport = createTransport();
  expect(await failures(() => transport)).toEqual([expect.stringMatching(/despite `independent`/)]);
});

test("a transport that always fails leaves no unhandled rejection", async () => {
  const leaked: unknown[] = [];
  const record = (reason: unknown) => void leaked.push(reason);
  process.on("unhandledRejection", record);
  onTestFinished(() => void process.off("unhandledRejection", record));
  const fail = () => Promise.reject(Object.assign(new Error("unavailable"), { definitive: true }));

  const failed = await failures(() => ({ set: fail, eval: fail, wakeups: { listen: fail } }));

  expect(failed.length).toBeGreaterThan(30);
  expect(leaked).toEqual([]);
});

const ODD: readonly (readonly [what: string, odd: Wrong])[] = [
  [
    "parses numeric strings as numbers",
    (inner) => ({
      async eval(...args) {
        const parse = (text: unknown) => (typeof text === "string" && /^\d+$/.test(text) ? Number(text) : text);
        return ((await inner.eval(...args)) as unknown[]).map(parse);
      },
    }),
  ],
  [
    "returns numbers as strings",
    (inner) => ({
      async eval(...args) {
        return ((await inner.eval(...args)) as unknown[]).map(String);
      },
    }),
  ],
  [
    "parses strings as JSON, like @upstash/redis",
    (inner) => {
      const parse = (text: unknown) => {
        try {
          return JSON.parse(text as string);
        } catch {
          return text;
        }
      };
      return { eval: async (...args) => ((await inner.eval(...args)) as unknown[]).map(parse) };
    },
  ],
];

test.each(ODD)("an adapter that %s passes", async (_, odd) => {
  const inner = memory();
  expect(await failures(() => ({ set: inner.set, eval: inner.eval, ...odd(inner) }))).toEqual([]);
});

test("locks stay safe over an adapter that sends every request twice", async () => {
  const inner = memory();
  const themes = /^(names|basics|keeping|release|wrapping|replays|stragglers|lost replies|malformed replies):/;
  expect(await failures(() => twice(inner) as Transport, themes, fullSuite)).toEqual([]);
});

test("an adapter may be an instance of a class", async () => {
  const inner = memory();
  class Adapter implements Transport {
    set(...args: Parameters<Transport["set"]>) {
      return inner.set(...args);
    }
    eval(...args: Parameters<Transport["eval"]>) {
      return inner.eval(...args);
    }
  }

  expect(await failures(() => new Adapter())).toEqual([]);
});
