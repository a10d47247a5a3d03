import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort } from "../servers/free-port.ts";

export interface Nat {
  /** The server's URL with the NAT's address. */
  url: string;
  close(): Promise<void>;
}

interface Mapping {
  /** How many TCP segments had arrived from the client at `activeAt`. */
  segments: number;
  activeAt: number;
  isForgotten: boolean;
}

const CHECK_INTERVAL = 2000;

/** Returns how many TCP segments each client has sent to `port`, by its own port. Only the kernel sees keepalive probes. */
function countSegments(port: number): Map<number, number> {
  const sockets = execFileSync("ss", ["-Htni", `sport = :${port}`], { encoding: "utf8" });
  const matches = [...sockets.matchAll(/:(?<peer>\d+) *\n.* segs_in:(?<segments>\d+)/g)];
  return new Map(matches.map(({ groups }) => [Number(groups?.peer), Number(groups?.segments)]));
}

/**
 * Starts a proxy that forgets a connection once its client has sent no packet for `idleTimeout` milliseconds. Like a
 * NAT, it tells neither side, and discards whatever they send from then on. It needs Linux and `ss`.
 */
export async function startNat(serverUrl: string, idleTimeout: number): Promise<Nat> {
  const target = new URL(serverUrl);
  const mappings = new Map<number, Mapping>();
  const sockets = new Set<Socket>();

  function forward(from: Socket, to: Socket, mapping: Mapping): void {
    sockets.add(from);
    from.on("error", () => {});
    from.on("data", (bytes) => {
      if (!mapping.isForgotten) to.write(bytes);
    });
    from.on("close", () => {
      if (!mapping.isForgotten) to.destroySoon();
    });
  }

  const server = createServer((client) => {
    const upstream = connect(Number(target.port), target.hostname);
    const mapping: Mapping = { segments: 0, activeAt: performance.now(), isForgotten: false };
    mappings.set(client.remotePort as number, mapping);
    forward(client, upstream, mapping);
    forward(upstream, client, mapping);
  });
  const port = await freePort();
  await once(server.listen(port, "127.0.0.1"), "listening");

  function forgetIdleConnections(): void {
    for (const [clientPort, segments] of countSegments(port)) {
      const mapping = mappings.get(clientPort);
      if (!mapping) continue;

      if (segments > mapping.segments) mapping.activeAt = performance.now();
      mapping.segments = segments;
      if (performance.now() - mapping.activeAt >= idleTimeout) mapping.isForgotten = true;
    }
  }
  const timer = setInterval(forgetIdleConnections, CHECK_INTERVAL);

  return {
    url: serverUrl.replace(target.host, `127.0.0.1:${port}`),
    async close() {
      clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      await once(server.close(), "close");
    },
  };
}
