import { Redis as UpstashRedis } from "@upstash/redis";
import { afterAll, beforeAll, describe, expect, inject, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { subscribe } from "../../../adapters/upstash-subscribe.ts";
import type { Wakeups } from "../../../src/index.ts";
import { messageRecorder } from "../../support/redis/message-recorder.ts";
import { type RespClient, respClient } from "../../support/redis/resp.ts";
import { until } from "../../support/until.ts";
import { type RestServer, type RestServerOptions, startRestServer } from "../../support/upstash/server.ts";

const redisUrl = inject("redisUrl");
const prefix = `${inject("redisPrefix")}streams:`;
let redis: RespClient;
const servers: RestServer[] = [];
beforeAll(() => {
  redis = respClient(redisUrl);
});
afterAll(async () => {
  redis.close();
  for (const server of servers) await server.close();
});

let stages = 0;
async function stage(options: Partial<Parameters<typeof upstash>[0]> = {}, more: Partial<RestServerOptions> = {}) {
  const server = await startRestServer({ redisUrl, ...more });
  servers.push(server);
  const { url, token, streams } = server;
  const transport = upstash({ url, token, subscribe, ...options });
  const channel = `${prefix}{lock}:${stages++}`;
  return {
    server,
    streams,
    channel,
    listen: (transport.wakeups as Wakeups).listen,
    publish: async (message: string) => expect(await redis.send("PUBLISH", channel, message)).toBe(1),
    closed: () => until(async () => streams.count === 0, "the stream is still open"),
    opened: () => until(async () => streams.count === 1, "the stream was not opened again"),
    asked: () => server.requests.filter(({ command }) => command[0] === "SUBSCRIBE").length,
  };
}

test("pub/sub is opt-in, and is not available with an @upstash/redis client", async () => {
  const rest = { url: "https://example.upstash.io", token: "secret" };
  expect(upstash(rest).wakeups).toBeUndefined();
  expect(upstash({ ...rest, subscribe }).wakeups).toBeDefined();
  expect(upstash(new UpstashRedis(rest)).wakeups).toBeUndefined();
});

/** Returns the messages parsed from a stream that arrives in these chunks. */
async function read(...pieces: string[]): Promise<string[]> {
  const body = new ReadableStream<Uint8Array>({
    start(stream) {
      for (const piece of ["data: subscribe,c,1\n\n", ...pieces, "\n\ndata: message,c,end\n\n"])
        stream.enqueue(new TextEncoder().encode(piece));
    },
  });
  const answer = async () => ({ status: 200, text: async () => "", body });
  const { onMessage, receives, received } = messageRecorder();
  const { listen } = subscribe({ url: "https://example.upstash.io", token: "secret", fetch: answer });
  const stop = await listen("c", onMessage);
  await receives("end");
  stop();
  return received.slice(0, -1);
}

test("events are parsed with any line ending and any chunk boundary", async () => {
  const one = "data: message,c,a,b\r\ndata: message,c,0\r\n";
  const two = "data:message,c,1\r\rid: 7\ndata: message,c,2\n\n";
  const text = `: ping\r\n${one}event: message\n\n data: no\n${two}`;
  const whole = ["a,b", "0", "1", "2"];
  expect(await read(text)).toEqual(whole);
  expect(await read(...text)).toEqual(whole);
  const cuts = Array.from(text, (_, at) => read(text.slice(0, at), text.slice(at)));
  for (const received of await Promise.all(cuts)) expect(received).toEqual(whole);
});

test("events are parsed without a global Request, as in Jest's jsdom", async () => {
  vi.stubGlobal("Request", undefined);
  try {
    expect(await read("data: message,c,1\n\n")).toEqual(["1"]);
  } finally {
    vi.unstubAllGlobals();
  }
});

describe.concurrent("over server-sent events", () => {
  test("messages are delivered from the time listen resolves until stop closes the stream", async () => {
    const { listen, channel, publish, streams, closed, asked } = await stage();
    const { onMessage, receives, received } = messageRecorder();
    const stop = await listen(channel, onMessage);
    for (const message of ["1", "a,b", "", "zwölf ✓"]) {
      await publish(message);
      await receives(message);
    }
    stop();
    streams.write(`data: message,${channel},late\n\n`);
    await closed();
    expect(received).toEqual(["1", "a,b", "", "zwölf ✓"]);
    expect(asked()).toBe(1);
  });

  test("each listen call has its own stream, which stops independently", async ({ expect }) => {
    const { listen, channel, streams, closed } = await stage();
    const [one, two] = [messageRecorder(), messageRecorder()];
    const stops = [await listen(channel, one.onMessage), await listen(channel, two.onMessage)];
    expect(streams.count).toBe(2);
    stops[0]?.();
    const listening = async () => Number(((await redis.send("PUBSUB", "NUMSUB", channel)) as unknown[])[1]);
    await expect
      .poll(async () => streams.count === 1 && (await listening()) === 1, { message: "the first stream is still open" })
      .toBe(true);
    expect(await redis.send("PUBLISH", channel, "to the second")).toBe(1);
    await two.receives("to the second");
    expect(one.received).toEqual([]);
    stops[1]?.();
    await closed();
  });

  test("a stream that missed a message is closed, and the next listen opens a new one", async ({ expect }) => {
    const { listen, channel, publish, streams, asked } = await stage();
    const { onMessage, receives } = messageRecorder();
    const stop = await listen(channel, () => {});
    stop(true);
    const stopAgain = await listen(channel, onMessage);
    await expect.poll(() => streams.count, { message: "the first stream is still open" }).toBe(1);
    expect(asked()).toBe(2);
    await expect
      .poll(async () => ((await redis.send("PUBSUB", "NUMSUB", channel)) as unknown[])[1], {
        message: "two are subscribed",
      })
      .toBe(1);
    await publish("again");
    await receives("again");
    stopAgain();
  });

  test("split multi-byte characters are decoded, and comments and other channels are ignored", async () => {
    const { listen, channel, streams, closed } = await stage();
    const { onMessage, receives, received } = messageRecorder();
    const stop = await listen(channel, onMessage);
    const text = `: ping\r\n\r\ndata: message,${channel}x,other\r\n\r\ndata: message,${channel},✓\r\n\r\n`;
    for (const byte of Buffer.from(`${text}nonsense\n\ndata: unsubscribe,${channel},0\n\n`)) {
      streams.write(Uint8Array.of(byte));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await receives("✓");
    expect(received).toEqual(["✓"]);
    stop();
    await closed();
  });

  test.for(["complete", "broken"] as const)(
    "a stream that ends (%s) is reopened while it has a listener",
    async (how, { expect }) => {
      const { listen, channel, publish, server, streams, opened, closed, asked } = await stage();
      const { onMessage, receives } = messageRecorder();
      const stop = await listen(channel, onMessage);
      const subscribes = (command: string[]) => command[0] === "SUBSCRIBE";
      server.faults.next("badGateway", { when: subscribes });
      server.faults.next("dropRequest", { when: subscribes });
      streams.end(how);
      await expect.poll(() => asked(), { message: "it was not asked for again" }).toBe(4);
      // An empty message says that others may have been lost.
      await receives("");
      await opened();
      await expect.poll(() => redis.send("PUBLISH", channel, "again"), { message: "it is not subscribed" }).toBe(1);
      await receives("again");
      await publish("and again");
      await receives("and again");
      streams.end(how);
      stop();
      await closed();
      await new Promise((resolve) => setTimeout(resolve, 600));
      expect(asked()).toBe(4);
    },
  );

  test.each([
    ["unauthorized", "HTTP 401"],
    ["rateLimit", "HTTP 429"],
    ["badGateway", "HTTP 502"],
    ["quota", 'HTTP 400: {"error":"ERR max requests limit exceeded'],
    ["html", "the server closed the stream immediately"],
    ["dropRequest", "fetch failed"],
    ["stall", "no response within 300 ms"],
    ["stallBody", "no response within 300 ms"],
  ] as const)("listen rejects without retrying if the response is not a stream (%s)", async (fault, message) => {
    const { listen, channel, server, asked } = await stage(/^stall/.test(fault) ? { timeout: 300 } : {});
    server.faults.next(fault);
    await expect(listen(channel, () => {})).rejects.toThrow(message);
    await new Promise((resolve) => setTimeout(resolve, 600));
    expect(asked()).toBe(1);
  });

  test("a custom fetch is used, and must return a stream", async () => {
    const asked: string[] = [];
    const own = (async (url: string, init: RequestInit) => {
      asked.push(`${init.method} ${new URL(url).pathname} ${new Headers(init.headers).get("accept")}`);
      return fetch(url, init);
    }) as typeof fetch;
    const { listen, channel, closed } = await stage({ fetch: own });
    (await listen(channel, () => {}))();
    await closed();
    expect(asked).toEqual([`POST /subscribe/${encodeURIComponent(channel).replaceAll("%3A", ":")} text/event-stream`]);

    const textOnly = await stage({ fetch: async () => ({ status: 200, text: async () => "" }) });
    await expect(textOnly.listen(channel, () => {})).rejects.toThrow(
      "this fetch implementation does not stream responses",
    );
  });
});
