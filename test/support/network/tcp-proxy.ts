import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort } from "../servers/free-port.ts";

export type Direction = "both" | "requests" | "replies";

export interface TcpProxy {
  port: number;
  /** redis://127.0.0.1:port */
  url: string;
  /** The number of open connections. */
  readonly connections: number;
  /** The total number of connections accepted. */
  readonly accepted: number;
  /** Drops every connection and discards any bytes that were held back. New connections are still accepted. */
  cut(): void;
  /** Like `cut`, but with a TCP reset, which clients see as a socket error. */
  reset(): void;
  /**
   * Holds back all bytes but keeps connections open. When it is turned off, the bytes arrive late and in order, as TCP
   * delivers them after an outage. Call `cut` first to discard them.
   */
  blackhole(on: boolean, direction?: Direction): void;
  /** Sets the latency of each direction in milliseconds, so by default a round trip takes twice as long. */
  delay(ms: number, direction?: Direction): void;
  /** Drops every connection and forwards new ones to this port, as if the server had moved. */
  retarget(port: number): void;
  /** Forwards new connections to this port, like a DNS change. Open connections are not affected. */
  point(port: number): void;
  /** Discards all bytes on the open connections without closing them, like a NAT that has lost its mappings. */
  forget(): void;
  /** Leaves the open connections looking healthy, and resets each one when its client next writes to it. */
  resetOnUse(): void;
  /** Replaces the next match in a request, which must arrive in one piece. */
  rewriteOnce(pattern: RegExp, replacement: string): void;
  /** Replaces every match of a global pattern in all later requests, with the same limit. */
  rewriteAll(pattern: RegExp, replacement: string): void;
  /** Drops every connection and refuses new ones, like a server that is down, until `listen` is called. */
  refuse(): Promise<void>;
  listen(): Promise<void>;
  close(): Promise<void>;
}

/** Called with all bytes, after the proxy has forwarded them or held them back. */
export type TrafficListener = (bytes: Buffer, direction: Exclude<Direction, "both">) => void;

interface Rewrite {
  pattern: RegExp;
  replacement: string;
}

function applyRewrite(bytes: Buffer, { pattern, replacement }: Rewrite): Buffer {
  return Buffer.from(
    bytes.toString("latin1").replace(pattern, () => replacement),
    "latin1",
  );
}

/** Starts a fault-injecting proxy on 127.0.0.1 that forwards to a Redis port. */
export async function startTcpProxy(
  targetPort: number,
  targetHost = "127.0.0.1",
  watch: TrafficListener = () => {},
): Promise<TcpProxy> {
  const sockets = new Set<Socket>();
  const flows = new Set<() => void>();
  const held = { requests: false, replies: false };
  let target = targetPort;
  const latency = { requests: 0, replies: 0 };
  let open = 0;
  let accepted = 0;
  let forgotten = 0;
  let doomed = 0;
  let nextRewrite: Rewrite | undefined;
  let lastingRewrite: Rewrite | undefined;

  function rewriteRequest(original: Buffer): Buffer {
    const bytes = lastingRewrite ? applyRewrite(original, lastingRewrite) : original;
    if (!nextRewrite?.pattern.test(bytes.toString("latin1"))) return bytes;

    const rewrite = nextRewrite;
    nextRewrite = undefined;
    return applyRewrite(bytes, rewrite);
  }

  function forward(from: Socket, to: Socket, direction: keyof typeof held): void {
    const number = accepted;
    const queue: { bytes: Buffer | null; due: number }[] = [];
    let timer: NodeJS.Timeout | undefined;
    const flow = () => {
      clearTimeout(timer);
      for (let head = queue[0]; head && !held[direction]; head = queue[0]) {
        const early = head.due - performance.now();
        if (early > 0) {
          timer = setTimeout(flow, early);
          return;
        }
        queue.shift();
        if (head.bytes) to.write(head.bytes);
        else to.destroySoon();
      }
    };
    const enqueue = (bytes: Buffer | null) => {
      queue.push({ bytes, due: performance.now() + latency[direction] });
      flow();
    };
    flows.add(flow);
    from.on("data", (bytes: Buffer) => {
      if (number <= doomed && direction === "requests") from.resetAndDestroy();
      if (number <= Math.max(forgotten, doomed)) return;
      enqueue(direction === "requests" ? rewriteRequest(bytes) : bytes);
      watch(bytes, direction);
    });
    from.on("close", () => enqueue(null));
    to.on("close", () => {
      clearTimeout(timer);
      queue.length = 0;
      flows.delete(flow);
    });
  }

  const server = createServer((client) => {
    const upstream = connect(target, targetHost);
    open++;
    accepted++;
    client.on("close", () => open--);
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.setNoDelay(true);
      socket.on("error", () => {});
      socket.on("close", () => sockets.delete(socket));
    }
    forward(client, upstream, "requests");
    forward(upstream, client, "replies");
  });
  const port = await freePort();
  const listen = async () => void (await once(server.listen(port, "127.0.0.1"), "listening"));
  await listen();

  const cut = () => {
    for (const socket of sockets) socket.destroy();
  };
  async function close(): Promise<void> {
    const closed = once(server, "close");
    server.close();
    cut();
    await closed;
  }
  return {
    port,
    url: `redis://127.0.0.1:${port}`,
    get connections() {
      return open;
    },
    get accepted() {
      return accepted;
    },
    cut,
    reset() {
      for (const socket of sockets) socket.resetAndDestroy();
    },
    blackhole(on, direction = "both") {
      if (direction !== "replies") held.requests = on;
      if (direction !== "requests") held.replies = on;
      for (const flow of [...flows]) flow();
    },
    delay(ms, direction = "both") {
      if (direction !== "replies") latency.requests = ms;
      if (direction !== "requests") latency.replies = ms;
    },
    retarget(port) {
      target = port;
      cut();
    },
    point(port) {
      target = port;
    },
    forget() {
      forgotten = accepted;
    },
    resetOnUse() {
      doomed = accepted;
    },
    rewriteOnce(pattern, replacement) {
      nextRewrite = { pattern, replacement };
    },
    rewriteAll(pattern, replacement) {
      lastingRewrite = { pattern, replacement };
    },
    refuse: close,
    listen,
    close,
  };
}
