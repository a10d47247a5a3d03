// Subscriptions over server-sent events, where the test decides what the stream contains and when it ends.
import { aroundEach, expect, test, vi } from "vitest";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import { rejection } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

const url = "https://shop.invalid";

aroundEach((runTest) => withOwnFakeTimers(runTest));

/** Subscribes to the channel "news". `send` delivers its events in one chunk. */
async function listenToStream(onMessage: (message: string) => void) {
  let stream!: ReadableStreamDefaultController<Uint8Array>;

  function write(events: string[]): void {
    stream.enqueue(Buffer.from(events.map((data) => `data: ${data}\n\n`).join("")));
  }

  const fetch = vi.fn(async (_url: string, { signal }: { signal: AbortSignal }) => {
    const body = new ReadableStream<Uint8Array>({
      start(controller) {
        stream = controller;
        signal.addEventListener("abort", () => controller.error(signal.reason));
      },
    });
    write(["subscribe,news,1"]);
    return { status: 200, text: async () => "", body };
  });

  async function send(...events: string[]): Promise<void> {
    write(events);
    await vi.advanceTimersByTimeAsync(0);
  }

  async function endStream(): Promise<void> {
    stream.close();
    await vi.advanceTimersByTimeAsync(0);
  }

  const stop = await subscribe({ url, token: "secret", fetch }).listen("news", onMessage);
  return { fetch, send, endStream, stop };
}

async function readRefusal(token: string, response: string): Promise<string> {
  const fetch = async () => ({ status: 400, text: async () => response });
  return `${await rejection(subscribe({ url, token, fetch }).listen("news", () => {}))}`;
}

test("an event that cannot be parsed is skipped", async () => {
  const onMessage = vi.fn();
  const { send, stop } = await listenToStream(onMessage);

  await send("ping", '{"type":"keep-alive"}', "message,news,hello");
  stop();

  expect(onMessage.mock.calls).toEqual([["hello"]]);
});

test("a listener that stops misses the rest of the chunk", async () => {
  const onMessage = vi.fn();
  const { send, stop } = await listenToStream(onMessage);
  onMessage.mockImplementation(() => stop());

  await send("message,news,first", "message,news,second");

  expect(onMessage.mock.calls).toEqual([["first"]]);
});

test("stopping between two streams cancels the reconnect", async () => {
  const { fetch, endStream, stop } = await listenToStream(() => {});
  await endStream();
  expect(vi.getTimerCount()).toBe(1);

  stop();

  expect(vi.getTimerCount()).toBe(0);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(fetch).toHaveBeenCalledOnce();
});

test("streams that end immediately are reopened with backoff, until one lasts", async () => {
  const { fetch, endStream, stop } = await listenToStream(() => {});

  async function measurePause(): Promise<number> {
    await endStream();
    const endedAt = Date.now();
    await vi.advanceTimersToNextTimerAsync();
    return Date.now() - endedAt;
  }

  for (let drops = 0; drops < 4; drops++) await measurePause();
  expect(await measurePause()).toBeGreaterThanOrEqual(2000);

  await vi.advanceTimersByTimeAsync(1000);
  expect(await measurePause()).toBeLessThanOrEqual(250);
  expect(fetch).toHaveBeenCalledTimes(7);
  stop();
});

test("an empty token leaves the server's error readable", async () => {
  expect(await readRefusal(" ", "WRONGPASS: invalid token (empty)")).toContain("WRONGPASS: invalid token (empty)");
});

test("a short token is removed where it is echoed before the words that identify the error", async () => {
  const message = await readRefusal("rate", 'token "rate" is temporarily rate-limited');

  expect(message).toContain('token "<secret>" is temporarily rate-limited');
});

test("a short token is removed everywhere if one occurrence cannot identify the error", async () => {
  const message = await readRefusal("script", "ERR Error running script (call to f_0): @user_script:1: WRONGTYPE");

  expect(message).toContain("ERR Error running <secret> (call to f_0): @user_<secret>:1: WRONGTYPE");
});
