/**
 * In-memory fakes for the third-party packages that the examples import. The adapters are real, the servers are not.
 */

import { PORT_BY_OPERATION } from "../../../adapters/durable-object/operations.ts";
import type { LocksNamespace } from "../../../adapters/durable-object.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { memory } from "../../../adapters/memory.ts";

export type Send = (args: string[]) => Promise<unknown>;

/** A fake Redis server that supports the protocol's commands plus GET and SET, with Redis's error messages. */
export function createFakeRedis(): Send {
  const transport = memory();
  const values = new Map<string, string>();
  return async ([command = "", ...args]) => {
    const name = command.toUpperCase();
    if (name === "GET") {
      const lock = transport.entries().find(({ key }) => key === args[0]);
      return values.get(args[0] as string) ?? lock?.value ?? null;
    }
    if (name === "SET" && args.length === 2) return values.set(args[0] as string, args[1] as string) && "OK";
    if (name === "SET") return transport.set(args[0] as string, args[1] as string, { nx: true, px: Number(args[4]) });
    if (name === "EVALSHA") throw new Error("NOSCRIPT No matching script.");
    if (name !== "EVAL") throw new Error(`ERR unknown command '${name}'`);
    const [script = "", count = "", ...rest] = args;
    if (script.startsWith("#!")) throw new Error("ERR Unexpected flag in script shebang");
    return transport.eval(script, rest.slice(0, Number(count)), rest.slice(Number(count)));
  };
}

/** For examples that require this variable. Only the fakes in this file receive it. */
export const REDIS_URL = "redis://redis.invalid";

/** The servers that clients have connected to, by address. */
export const servers: Map<string, Send> = new Map();

function connected(url = "redis://127.0.0.1:6379"): Send {
  const known = servers.get(url) ?? createFakeRedis();
  servers.set(url, known);
  return known;
}

/** A fake for the `ioredis` package. */
export class Redis {
  readonly #url: string | undefined;
  readonly #send: Send;

  constructor(url?: string) {
    this.#url = url;
    this.#send = connected(url);
  }

  duplicate(): Redis {
    return new Redis(this.#url);
  }

  async call(name: string, ...args: string[]): Promise<unknown> {
    return this.#send([name, ...args]);
  }

  async get(key: string): Promise<string | null> {
    return (await this.#send(["GET", key])) as string | null;
  }

  async set(key: string, value: string): Promise<void> {
    await this.#send(["SET", key, value]);
  }

  on(): this {
    return this;
  }

  disconnect(): void {}

  async quit(): Promise<void> {}
}

/** A fake for the `redis` package. */
export function createClient(): object {
  const client = { on: () => client, connect: async () => client, close: async () => {}, sendCommand: connected() };
  return client;
}

/** A fake for the `@vercel/functions` package. */
export function waitUntil(promise: Promise<unknown>): void {
  promise.catch(() => {});
}

/** A fake Durable Object binding. One object serves all locks, and callers poll. */
export function createFakeNamespace(): LocksNamespace {
  const data = new MemoryData(Date.now);
  async function fetch(url: string, { body = "" } = {}): Promise<{ status: number; json(): Promise<unknown> }> {
    const run = PORT_BY_OPERATION.get(new URL(url).pathname.slice(1));
    if (!run) throw new Error("no sockets here");
    const [keys, args] = JSON.parse(body);
    return { status: 200, json: async () => run(data, keys, args) };
  }
  return { idFromName: (name) => ({ name }), get: () => ({ fetch }) };
}
