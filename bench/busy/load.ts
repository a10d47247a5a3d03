// Sends HTTP requests over plain sockets, because an HTTP client would use more CPU time than the server under test.
import { once } from "node:events";
import { connect } from "node:net";

export interface Load {
  /** How many requests are in flight, each on its own connection and for its own lock. */
  clients: number;
  requestsPerClient: number;
}

/** Resolves to the requests per second. Rejects if one of them fails. */
export async function sendLoad(port: number, { clients, requestsPerClient }: Load): Promise<number> {
  const sockets = Array.from({ length: clients }, () => connect({ port, host: "127.0.0.1", noDelay: true }));
  try {
    await Promise.all(sockets.map((socket) => once(socket, "connect")));

    const startedAt = performance.now();
    await Promise.all(
      sockets.map(async (socket, index) => {
        for (let sent = 0; sent < requestsPerClient; sent++) {
          socket.write(`GET /${index} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
          const [response] = await once(socket, "data");
          if (!`${response}`.startsWith("HTTP/1.1 200")) throw new Error("the server could not acquire its lock");
        }
      }),
    );
    return (1000 * clients * requestsPerClient) / (performance.now() - startedAt);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}
