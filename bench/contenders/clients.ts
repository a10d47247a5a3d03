import { Redis, type RedisOptions } from "ioredis";
import type { Address } from "./contender.ts";

export async function openIoredis(
  { port }: Address,
  options: RedisOptions = {},
): Promise<{ client: Redis; close(): Promise<void> }> {
  const client = new Redis(port, "127.0.0.1", options);
  await client.ping();
  return { client, close: async () => client.disconnect() };
}

export async function openNodeRedis({ port }: Address): Promise<{ client: unknown; close(): Promise<void> }> {
  const { createClient } = await import("redis");
  const client = createClient({ socket: { host: "127.0.0.1", port } });
  client.on("error", () => {});
  await client.connect();
  // simple-redis-mutex never closes its second connection, and causes an unhandled rejection if that one drops first.
  const all: { destroy(): void }[] = [client];
  const duplicate = client.duplicate.bind(client);
  client.duplicate = (options) => {
    const other = duplicate(options);
    all.push(other);
    return other;
  };
  return {
    client,
    async close() {
      client.removeAllListeners("end");
      for (const each of all) each.destroy();
    },
  };
}
