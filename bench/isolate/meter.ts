import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** A proxy that counts what clients send to a server, including HTTP headers. */
export interface Meter {
  url: string;
  bytesSent(): number;
  close(): void;
}

export async function startMeter(serverUrl: string): Promise<Meter> {
  const { hostname, port } = new URL(serverUrl);
  const clients: Socket[] = [];
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: hostname, port: Number(port), noDelay: true });
    client.on("error", () => {}).on("close", () => server.destroy());
    server.on("error", () => client.destroy());
    client.pipe(server).pipe(client);
    clients.push(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");

  return {
    url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    bytesSent: () => clients.reduce((sum, { bytesRead }) => sum + bytesRead, 0),
    close() {
      proxy.close();
      for (const client of clients) client.destroy();
    },
  };
}
