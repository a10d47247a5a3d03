import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { inspect } from "node:util";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, type TestContext, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { redisSubscriptions } from "../../../adapters/redis/subscriptions.ts";
import { createLocks, type Transport, type Wakeups } from "../../../src/index.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { type Connect, PUBSUB_CLIENTS } from "../../support/redis/clients.ts";
import { messageRecorder } from "../../support/redis/message-recorder.ts";
import { type RespClient, replyText, respClient } from "../../support/redis/resp.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { until } from "../../support/until.ts";

vi.setConfig({ testTimeout: 60_000 });

// The pub/sub connection must not inherit options that an application sets for its commands.
const BRITTLE = { enableOfflineQueue: false, maxRetriesPerRequest: 0, commandTimeout: 1000, socketTimeout: 1000 };
const CLIENTS: Record<string, Connect> = {
  ...PUBSUB_CLIENTS,
  "ioredis 6, with fail-fast command options": async (address, connectionName) => {
    const options = { ...BRITTLE, connectionName, lazyConnect: true, autoResubscribe: false };
    const client = new Redis(address, options).on("error", () => {});
    // On a busy machine the handshake can exceed the command timeout, and the client then retries it.
    client.connect().catch(() => {});
    await until(async () => client.status === "ready", "it does not connect");
    return { transport: ioredis(client), close: () => client.disconnect() };
  },
  "node-redis 6, with fail-fast command options": async (address, name) => {
    const { hostname: host, port, username, password } = new URL(address);
    const options = { socket: { host, port: Number(port) }, username, password, name, disableOfflineQueue: true };
    const client = await createClient(options)
      .on("error", () => {})
      .connect();
    return { transport: nodeRedis(client), close: () => client.destroy() };
  },
};

// These tests send CLIENT KILL.
const privateRedis = await startRedis();
const { url } = privateRedis;
let redis: RespClient;
beforeAll(async () => {
  redis = respClient(url);
  // Load every client first: loading blocks the event loop, and could make another client's `listen` time out.
  for (const connect of Object.values(CLIENTS)) (await connect(url)).close();
});
afterAll(async () => {
  redis.close();
  await privateRedis.stop();
});

/** Waits for the first response, retrying because a command can time out while other tests block the event loop. */
const connected = (transport: Transport) =>
  until(
    () =>
      transport.eval("return 1", [], []).then(
        () => true,
        () => false,
      ),
    "the client did not connect",
  );

/** Creates a client with named connections, helpers to inspect them, and two unique channels. */
async function stage(connect: Connect, through = url) {
  const name = `wakeups-${randomBytes(6).toString("hex")}`;
  const { transport, again = () => transport, close } = await connect(through, name);
  const ids = async (filter = /./) => {
    const lines = replyText(await redis.send("CLIENT", "LIST")).split("\n");
    return lines
      .filter((line) => line.includes(` name=${name} `) && filter.test(line))
      .map((line) => line.split(" ")[0]);
  };
  const { listen: listenOnce } = transport.wakeups as Wakeups;
  return {
    listenOnce,
    // Retry, because on a busy machine subscribing can take longer than the timeout of `listen`.
    listen: async (...what: Parameters<Wakeups["listen"]>) => {
      const again = (error: Error) => {
        if (!error.message.includes("no response within")) throw error;
        return listenOnce(...what);
      };
      return listenOnce(...what)
        .catch(again)
        .catch(again);
    },
    transport,
    again,
    close,
    connections: ids,
    listening: () => ids(/ sub=[1-9]/),
    kill: (id: string | undefined) => redis.send("CLIENT", "KILL", "ID", (id as string).slice(3)),
    publish: (channel: string, message: string) => redis.send("PUBLISH", channel, message),
    subscribers: async (channel: string) => ((await redis.send("PUBSUB", "NUMSUB", channel)) as unknown[])[1],
    channels: [`${name}:{1}`, `${name}:2`] as const,
  };
}

// Test one client at a time, because connecting blocks the event loop, which counts against every `listen` timeout.
describe.each(Object.entries(CLIENTS))("%s", (_, connect) => {
  test.concurrent("messages are delivered from the time listen resolves until stop is called", async ({ expect }) => {
    const { listen, publish, subscribers, channels, close } = await stage(connect);
    const [one, two] = [messageRecorder(), messageRecorder()];
    const [stop, stopTwo] = await Promise.all([listen(channels[0], one.onMessage), listen(channels[0], two.onMessage)]);
    expect(await publish(channels[0], "1")).toBe(1);
    await Promise.all([one.receives("1"), two.receives("1")]);

    stop();
    stop();
    await publish(channels[0], "2");
    await two.receives("2");
    expect(one.received).toEqual(["1"]);

    stopTwo();
    await expect.poll(() => subscribers(channels[0]), { message: "the channel is still subscribed" }).toBe(0);
    const stopThree = await listen(channels[0], one.onMessage);
    await publish(channels[0], "3");
    await one.receives("3");
    expect(two.received).toEqual(["1", "2"]);
    stopThree();
    // Listen again right after each stop.
    for (const message of ["4", "5", "6"]) {
      const stopAgain = await listen(channels[0], one.onMessage);
      await publish(channels[0], message);
      await one.receives(message);
      stopAgain();
    }
    await close();
  });

  test.concurrent("resubscribing before an unsubscribe is confirmed still receives messages", async ({ expect }) => {
    const { hostname, port } = new URL(url);
    const proxy = await startTcpProxy(Number(port), hostname);
    const { listen, publish, subscribers, channels, close } = await stage(connect, proxy.url);
    const { onMessage, receives } = messageRecorder();
    const stop = await listen(channels[0], onMessage);
    proxy.delay(100);
    stop();
    await expect.poll(() => subscribers(channels[0]), { message: "it is still subscribed" }).toBe(0);
    const stopAgain = await listen(channels[0], onMessage);
    await publish(channels[0], "again");
    await receives("again");
    stopAgain();
    await close();
    await proxy.close();
  });

  test.concurrent("subscriptions to different channels do not wait for each other", async () => {
    const { hostname, port } = new URL(url);
    const proxy = await startTcpProxy(Number(port), hostname);
    const { listen, listenOnce, channels, close } = await stage(connect, proxy.url);
    const stop = await listen(channels[0], () => {});

    // One after another, these would take 10 seconds, which is twice the timeout of `listen`.
    proxy.delay(100);
    const names = Array.from({ length: 50 }, (_, index) => `${channels[1]}:${index}`);
    const stops = await Promise.all(names.map((name) => listenOnce(name, () => {})));

    for (const each of [stop, ...stops]) each();
    await close();
    await proxy.close();
  });

  test.concurrent("all channels share one connection, which opens on first use and closes with the last listener", async ({
    expect,
  }) => {
    const { listen, connections, listening, subscribers, publish, channels, close } = await stage(connect);
    // A pool can open more connections for its commands at any time.
    const closed = async (id: string | undefined) =>
      expect.poll(() => connections(), { message: "the connection was not closed" }).not.toContain(id);
    expect(await listening()).toEqual([]);
    await expect
      .poll(async () => (await connections()).length, { message: "the client did not connect" })
      .toBeGreaterThan(0);
    const before = (await connections()).length;
    const [first, second] = [messageRecorder(), messageRecorder()];
    const stops = await Promise.all([listen(channels[0], first.onMessage), listen(channels[1], second.onMessage)]);
    const [id, ...others] = await listening();
    expect(others).toEqual([]);
    await publish(channels[1], "to the second");
    await publish(channels[0], "to the first");
    await Promise.all([second.receives("to the second"), first.receives("to the first")]);
    expect([first.received, second.received]).toEqual([["to the first"], ["to the second"]]);

    stops[0]?.();
    await expect.poll(() => subscribers(channels[0]), { message: "the channel is still subscribed" }).toBe(0);
    expect(await listening()).toEqual([id]);
    stops[1]?.();
    await closed(id);

    const later = await listen(channels[0], first.onMessage);
    await publish(channels[0], "later");
    await first.receives("later");
    const [another] = await listening();
    later();
    await closed(another);
    await expect
      .poll(async () => (await connections()).length, { message: "another connection is left", timeout: 10_000 })
      .toBeLessThanOrEqual(before);
    await close();
  });

  test.concurrent("adapters for the same client share the connection, such as when each request creates its own", async ({
    expect,
  }) => {
    const { again, listening, publish, subscribers, channels, close } = await stage(connect);
    const ears = Array.from({ length: 5 }, () => messageRecorder());
    const stops = await Promise.all(
      ears.map(({ onMessage }, n) => (again().wakeups as Wakeups).listen(`${channels[0]}${n}`, onMessage)),
    );
    expect(await listening()).toHaveLength(1);
    for (const [n, { receives }] of ears.entries()) {
      await publish(`${channels[0]}${n}`, `${n}`);
      await receives(`${n}`);
    }
    stops.pop()?.();
    await expect.poll(() => subscribers(`${channels[0]}4`), { message: "it is still subscribed" }).toBe(0);
    expect(await listening()).toHaveLength(1);
    for (const stop of stops) stop();
    await close();
  });

  test.concurrent("a connection that missed a message is replaced once, and all subscriptions are restored", async ({
    expect,
  }) => {
    const { listen, connections, listening, subscribers, publish, channels, close } = await stage(connect);
    const [first, second, third] = [messageRecorder(), messageRecorder(), messageRecorder()];
    const stops = [await listen(channels[0], first.onMessage), await listen(channels[1], second.onMessage)];
    const stopThird = await listen(channels[1], third.onMessage);
    const [broken] = await listening();
    stops[0]?.(true);
    await expect.poll(() => connections(), { message: "the connection was not closed" }).not.toContain(broken);
    const stopAgain = await listen(channels[0], first.onMessage);
    await expect
      .poll(() => subscribers(channels[1]), { message: "the other channel was not subscribed again" })
      .toBe(1);
    const [replaced] = await listening();
    // This listener missed its message on the first connection, so the new connection stays.
    stops[1]?.(true);
    await publish(channels[0], "to the first");
    await publish(channels[1], "to the third");
    await Promise.all([first.receives("to the first"), third.receives("to the third")]);
    expect(second.received).toEqual([]);
    expect(await listening()).toEqual([replaced]);
    stopThird();
    // The connection closes with its last listener.
    stopAgain(true);
    await expect.poll(() => connections(), { message: "the new connection was not closed" }).not.toContain(replaced);
    await close();
  });

  test.concurrent("a killed connection is reopened, and all subscriptions are restored", async ({ expect }) => {
    const { listen, kill, connections, listening, subscribers, publish, channels, close } = await stage(connect);
    const [first, second] = [messageRecorder(), messageRecorder()];
    const stops = [await listen(channels[0], first.onMessage), await listen(channels[1], second.onMessage)];
    const all = (await connections()).length;
    const [id] = await listening();
    await kill(id);
    for (const channel of channels) {
      await expect.poll(() => subscribers(channel), { message: "it was not subscribed again" }).toBe(1);
    }
    expect(await listening()).not.toEqual([id]);
    for (const channel of channels) await publish(channel, "still there");
    await Promise.all([first.receives("still there"), second.receives("still there")]);
    for (const stop of stops) stop();
    await expect
      .poll(async () => (await connections()).length, { message: "the connection was not closed" })
      .toBeLessThan(all);
    await close();
  });
});

// Each of these tests waits for the 5 s timeout, so all clients run concurrently.
describe.concurrent.each(Object.entries(CLIENTS))("%s", (_, connect) => {
  test("while the server is down, listen times out, or resolves if the server comes back", async ({ expect }) => {
    const { hostname, port } = new URL(url);
    const proxy = await startTcpProxy(Number(port), hostname);
    const { listen, listenOnce, publish, channels, close } = await stage(connect, proxy.url);
    const first = messageRecorder();
    const stopFirst = await listen(channels[1], first.onMessage);
    proxy.retarget(1);
    await expect(listenOnce(channels[0], () => {})).rejects.toThrow(
      /^no response within 5000 ms.*: pub\/sub is unavailable/,
    );

    const second = messageRecorder();
    let resolved = false;
    const listening = listen(channels[1], second.onMessage).finally(() => {
      resolved = true;
    });
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(resolved).toBe(false);
    proxy.retarget(Number(port));
    const stopSecond = await listening;
    await publish(channels[1], "back");
    await Promise.all([first.receives("back"), second.receives("back")]);
    stopFirst();
    stopSecond();
    await expect.poll(() => proxy.connections, { message: "the connection was not closed" }).toBeLessThanOrEqual(2);
    await close();
    await proxy.close();
  });

  test("while the server hangs, listen times out and leaves no connection open", async ({ expect }) => {
    const { hostname, port } = new URL(url);
    const proxy = await startTcpProxy(Number(port), hostname);
    const { listenOnce, transport, channels, close } = await stage(connect, proxy.url);
    await connected(transport);
    const before = proxy.connections;
    proxy.blackhole(true);
    await expect(listenOnce(channels[0], () => {})).rejects.toThrow(
      /^no response within 5000 ms.*: pub\/sub is unavailable/,
    );
    await expect
      .poll(() => proxy.connections, { message: "the connection was not closed" })
      .toBeLessThanOrEqual(before);
    await close();
    await proxy.close();
  });
});

test("a confirmation that arrives while the event loop is blocked is accepted, even after the timeout", async () => {
  // Shorten the timeout from 5 s to 50 ms.
  const { setTimeout: original } = globalThis;
  const timers = vi
    .spyOn(globalThis, "setTimeout")
    .mockImplementation((run, ms) => original(run, ms === 5000 ? 50 : ms));
  onTestFinished(() => timers.mockRestore());
  const { port1, port2 } = new MessageChannel();
  let onSubscribe = () => {};
  const { listen } = redisSubscriptions({}, () => ({
    opened: Promise.resolve(),
    subscribe() {
      onSubscribe();
      return once(port1, "message");
    },
    unsubscribe: async () => {},
    close: () => port1.close(),
  }));
  // After this phase the event loop runs timers before it reads messages.
  await new Promise((resolve) => setImmediate(resolve));
  const listening = listen("channel", () => {});
  await new Promise<void>((resolve) => {
    onSubscribe = resolve;
  });
  expect(timers).toHaveBeenCalledWith(expect.any(Function), 5000);
  port2.postMessage("confirmed");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
  (await listening)();
});

test("a dropped connection is not reopened if no listeners remain", async () => {
  let made = 0;
  let breaks = () => {};
  const { listen } = redisSubscriptions({}, ({ onEnded }) => {
    made++;
    breaks = onEnded;
    return { opened: Promise.resolve(), subscribe: async () => {}, unsubscribe: async () => {}, close() {} };
  });
  const stop = await listen("channel", () => {});
  breaks();
  stop();
  // With a listener left, the adapter would reconnect within 50 ms.
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(made).toBe(1);
});

test("the connection closes immediately when its last listener stops", async () => {
  let open = 0;
  const { listen } = redisSubscriptions({}, () => {
    open++;
    return { opened: Promise.resolve(), subscribe: async () => {}, unsubscribe: async () => {}, close: () => open-- };
  });
  const stops = [await listen("a", () => {}), await listen("b", () => {})];
  stops[0]?.();
  expect(open).toBe(1);
  stops[1]?.();
  expect(open).toBe(0);
});

test("pub/sub is disabled with wakeups: false, or if the client cannot be duplicated", async () => {
  const client = { call: async () => "OK", duplicate: () => client };
  expect(ioredis(client).wakeups).toBeDefined();
  expect(ioredis(client, { wakeups: false }).wakeups).toBeUndefined();
  expect(ioredis({ call: client.call }).wakeups).toBeUndefined();
  const other = { sendCommand: async () => "OK", duplicate: () => other };
  expect(nodeRedis(other).wakeups).toBeDefined();
  expect(nodeRedis(other, { wakeups: false }).wakeups).toBeUndefined();
  expect(nodeRedis({ sendCommand: other.sendCommand }).wakeups).toBeUndefined();
  const listen = async () => () => {};
  expect(command(client.call).wakeups).toBeUndefined();
  expect(command(client.call, { listen }).wakeups?.listen).toBe(listen);
});

/** Starts a server for one test. `set` changes the ACL rules of its user "it". */
async function ownServer({ onTestFinished }: TestContext) {
  const server = await startRedis();
  const admin = respClient(server.url);
  onTestFinished(async () => {
    admin.close();
    await server.stop();
  });
  const set = (...rules: string[]) => admin.send("ACL", "SETUSER", "it", "on", "~*", "+@all", ...rules);
  return { server, admin, set };
}
type Own = Awaited<ReturnType<typeof ownServer>>;

describe("a failed subscription reports the cause and a hint, and the next listener retries:", () => {
  const password = "Redis no longer accepts this client's password";
  const causes = {
    "a changed password": {
      before: ({ set }: Own) => set("&*", "resetpass", ">secret"),
      breaks: ({ set }: Own) => set("resetpass", ">another"),
      message: /^WRONGPASS .*: pub\/sub is unavailable, so waiters fall back to polling$/,
      hint: password,
    },
    "a disabled user": {
      before: ({ set }: Own) => set("&*", "resetpass", ">secret"),
      breaks: ({ set }: Own) => set("off"),
      message: /^WRONGPASS /,
      hint: password,
    },
    "a server that now requires a password": {
      before: ({ admin }: Own) => admin.send("CONFIG", "SET", "requirepass", ""),
      breaks: ({ admin }: Own) => admin.send("CONFIG", "SET", "requirepass", "secret"),
      anonymous: true,
      message: /^NOAUTH /,
      hint: password,
    },
    "a user without channel permissions": {
      before: ({ set }: Own) => set("resetpass", ">secret", "resetchannels"),
      breaks: async () => {},
      message: /^NOPERM .*channel/,
      hint: "Grant this user the ACL permissions +publish +subscribe +unsubscribe &holdfast:*",
    },
    "a server that has reached maxclients": {
      before: ({ set }: Own) => set("&*", "resetpass", ">secret"),
      breaks: ({ admin }: Own) => admin.send("CONFIG", "SET", "maxclients", "1"),
      // A client that is still writing when the server closes the connection may never read the error.
      message: /^(ERR max number of clients reached|no response within 5000 ms, .+): pub\/sub is unavailable/,
      hint: "maxclients",
    },
  };

  test.concurrent.for(Object.entries(causes))("%s", async ([, { before, breaks, message, hint, ...rest }], context) => {
    const own = await ownServer(context);
    const { server, admin, set } = own;
    const user = "anonymous" in rest ? "" : "it:secret@";
    for (const [name, connect] of Object.entries(CLIENTS)) {
      await before(own);
      const { transport, close } = await connect(`redis://${user}127.0.0.1:${server.port}`);
      await connected(transport);
      await breaks(own);
      const { listen } = transport.wakeups as Wakeups;
      const error = await listen("holdfast:it", () => {}).catch((thrown) => thrown);
      expect(error, name).toMatchObject({ message: expect.stringMatching(message) });
      expect(error.hint).toContain(hint);
      expect(inspect(error, { depth: null, showHidden: true })).not.toContain("secret");

      await admin.send("CONFIG", "SET", "maxclients", "1000");
      await admin.send("CONFIG", "SET", "requirepass", "");
      await set("allchannels", "resetpass", ">secret");
      (await listen("holdfast:it", () => {}))();
      await close();
    }
  });

  test("permissions that are temporarily revoked", async (context) => {
    const { server, admin, set } = await ownServer(context);
    await set("allchannels", "resetpass", ">secret");
    const lives = Object.values(CLIENTS).map(async (connect) => {
      const { transport, close } = await connect(`redis://it:secret@127.0.0.1:${server.port}`);
      const { listen } = transport.wakeups as Wakeups;
      const { onMessage, receives } = messageRecorder();
      return { listen, receives, close, stop: await listen("holdfast:it", onMessage) };
    });
    const all = await Promise.all(lives);
    // Redis closes the connections that are subscribed.
    await set("resetchannels");
    for (const { listen } of all) {
      // The subscription appears to be active until the client notices.
      const error = () =>
        listen("holdfast:it", () => {}).then(
          (stop) => stop(),
          ({ message }) => message,
        );
      await expect.poll(async () => `${await error()}`, { message: "it is still subscribed" }).toMatch(/^NOPERM/);
    }
    await set("allchannels");
    const subscribed = async () => ((await admin.send("PUBSUB", "NUMSUB", "holdfast:it")) as unknown[])[1];
    await expect
      .poll(async () => (await subscribed()) === all.length, { message: "not all are subscribed again" })
      .toBe(true);
    await admin.send("PUBLISH", "holdfast:it", "again");
    for (const { receives, stop, close } of all) {
      await receives("again");
      stop();
      await close();
    }
  });

  test("an address that refuses connections", async (context) => {
    const { server, set } = await ownServer(context);
    await set("allchannels", "resetpass", ">secret");
    const failures = Object.entries(CLIENTS).map(async ([name, connect]) => {
      const proxy = await startTcpProxy(server.port);
      const { transport, close } = await connect(`redis://it:secret@127.0.0.1:${proxy.port}`);
      await connected(transport);
      await proxy.close();
      const error = await transport.wakeups?.listen("holdfast:it", () => {}).catch((thrown) => thrown);
      expect(error.message, name).toContain(`ECONNREFUSED 127.0.0.1:${proxy.port}: pub/sub is unavailable`);
      expect(error.hint).toContain("Check that Redis accepts another connection");
      await close();
    });
    await Promise.all(failures);
  });
});

test("the pub/sub connection only subscribes, regardless of the client's options", async () => {
  const { hostname, port } = new URL(url);
  let sent = "";
  const proxy = await startTcpProxy(Number(port), hostname, (bytes, direction) => {
    if (direction === "requests") sent += bytes;
  });
  const client = createClient({ url: proxy.url, emitInvalidate: true });
  await client.on("error", () => {}).connect();
  const before = proxy.accepted;
  sent = "";

  const stop = await nodeRedis(client).wakeups?.listen("holdfast:it", () => {});

  expect(sent).toMatch(/subscribe/i);
  expect(sent).not.toMatch(/TRACKING|MAINT_NOTIFICATIONS/);
  expect(proxy.accepted - before).toBe(1);
  stop?.();
  client.destroy();
  await proxy.close();
});

test("waits that end before the subscription is ready do not each open a connection", async () => {
  const { hostname, port } = new URL(url);
  const proxy = await startTcpProxy(Number(port), hostname);
  const { transport, close } = await PUBSUB_CLIENTS["ioredis 6"](proxy.url);
  const { listen } = transport.wakeups as Wakeups;
  const slowly: Wakeups["listen"] = async (...what) => {
    const stop = await listen(...what);
    await new Promise((resolve) => setTimeout(resolve, 100));
    return stop;
  };
  const locks = createLocks({ ...transport, wakeups: { listen: slowly } }, { prefix: inject("redisPrefix") });
  await locks.query("short");
  const before = proxy.accepted;
  for (let turn = 0; turn < 5; turn++) {
    await Promise.all([1, 2].map(() => locks.request("short", () => {})));
    // Long enough for a connection without a subscription to be closed.
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  expect(proxy.accepted - before).toBe(1);
  await locks.close();
  await close();
  await proxy.close();
});
