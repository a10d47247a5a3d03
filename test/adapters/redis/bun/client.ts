/** The part of Bun's Redis client that the tests use. */
export interface BunRedis {
  send(command: string, args: string[]): Promise<unknown>;
  select(database: number): Promise<unknown>;
  close(): void;
}

declare const Bun: { RedisClient: new (url: string, options: object) => BunRedis };

/** Bun's built-in client with the manual's settings. It only exists in Bun. */
export function client(url: string): BunRedis {
  return new Bun.RedisClient(url, { maxRetries: 2 ** 32 - 1 });
}

/** Adapts the client to the function that `command` expects. */
export function commandOf(redis: BunRedis): (args: string[]) => Promise<unknown> {
  return ([name = "", ...args]) => redis.send(name, args);
}
