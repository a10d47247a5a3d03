/** Runs the leader page's service as two candidates, with real WebSocket connections to a feed behind a proxy. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { freePort } from "../../support/servers/free-port.ts";

/** From RFC 6455. */
const HANDSHAKE_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const TEXT_FRAME = 0x81;
const CLOSE_FRAME = 0x88;

/** Starts a feed that sends each subscriber the number of its connection, again and again. */
async function startFeed(): Promise<TcpProxy> {
  let connections = 0;
  const server = createServer().on("upgrade", ({ headers }, socket) => {
    const accept = createHash("sha1").update(`${headers["sec-websocket-key"]}${HANDSHAKE_SUFFIX}`).digest("base64");
    socket.write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n`);
    socket.write(`Sec-WebSocket-Accept: ${accept}\r\n\r\n`);

    const text = Buffer.from(`${++connections}`);
    const timer = setInterval(() => socket.write(Buffer.from([TEXT_FRAME, text.length, ...text])), 20);
    // A subscriber only ever sends a close frame.
    socket.on("data", () => socket.end(Buffer.from([CLOSE_FRAME, 0])));
    socket.on("error", () => {}).on("close", () => clearInterval(timer));
  });
  const port = await freePort();
  await once(server.listen(port, "127.0.0.1"), "listening");

  const proxy = await startTcpProxy(port);
  onTestFinished(() => proxy.close().finally(() => server.close()));
  return proxy;
}

function startCandidates(feed: TcpProxy, idleTimeout = Infinity) {
  const store = memory();
  const savePrice = vi.fn<(connection: string) => unknown>();
  const log = vi.fn();
  const sample = sampleBody("price-feed.ts");
  const code = sample.replace(/wss:[^"]+/, `ws://127.0.0.1:${feed.port}`);
  const setShortTimeout = (callback: (reason: string) => void, ms: number, reason: string) =>
    setTimeout(callback, Math.min(ms, idleTimeout), reason);

  function start(): () => Promise<unknown> {
    const locks = createLocks(store, { ttl: "6s" });
    const scope = { lead, locks, savePrice, console: { error: log }, setTimeout: setShortTimeout };
    const ended = new AsyncFunction(...Object.keys(scope), code)(...Object.values(scope));
    const shutDown = async () => void (await Promise.all([locks.close({ grace: "30s" }), ended]));
    onTestFinished(shutDown);
    return shutDown;
  }

  const shutDownFirst = start();
  start();
  const savesFrom = (connection: number) =>
    expect.poll(() => Number(savePrice.mock.lastCall?.[0])).toBeGreaterThanOrEqual(connection);
  return { savePrice, log, shutDownFirst, savesFrom };
}

test("the feed resumes after each dropped connection", async () => {
  const feed = await startFeed();
  const { savesFrom } = startCandidates(feed);

  for (const connection of [1, 2, 3]) {
    await savesFrom(connection);
    expect(feed.connections).toBe(1);
    feed.cut();
  }
});

test("the feed resumes after its connection goes silent", async () => {
  const feed = await startFeed();
  const { savesFrom, log } = startCandidates(feed, 1000);
  await savesFrom(1);

  feed.forget();
  await savesFrom(2);
  expect(log).toHaveBeenCalledWith("The feed is silent");
});

test("the feed starts after every candidate has failed to connect", async () => {
  const feed = await startFeed();
  await feed.refuse();
  const { savesFrom, log } = startCandidates(feed);
  await expect.poll(() => log.mock.calls.length).toBeGreaterThanOrEqual(2);

  await feed.listen();
  await savesFrom(1);
});

test("a save that fails is logged, and the feed resumes", async () => {
  const { savePrice, savesFrom, log } = startCandidates(await startFeed());
  const failure = new Error("Could not save");
  savePrice.mockRejectedValueOnce(failure);

  await savesFrom(2);
  expect(log.mock.calls).toEqual([[failure]]);
});

test("in a shutdown, the next leader only connects after the last save", async () => {
  const feed = await startFeed();
  const { savePrice, savesFrom, log, shutDownFirst } = startCandidates(feed);
  let finishSave = () => {};
  savePrice.mockReturnValueOnce(new Promise<void>((resolve) => (finishSave = resolve)));
  await savesFrom(1);

  const shutdown = shutDownFirst();
  await sleep(300);
  expect(feed.accepted).toBe(1);

  finishSave();
  await shutdown;
  await savesFrom(2);
  expect(log).not.toHaveBeenCalled();
});
