import { hostname } from "node:os";
import { Redis } from "@upstash/redis";
import { createLocks, isLockError, type Locks } from "holdfast";
import { upstash } from "holdfast/upstash";
import { after } from "next/server";
import { summarize } from "./summarize";

// Created on the first request, because `next build` also imports this file and may lack the environment variables.
let clients: { redis: Redis; locks: Locks } | undefined;
function connect() {
  clients ??= {
    redis: Redis.fromEnv({ automaticDeserialization: false }),
    locks: createLocks(upstash.fromEnv(process.env), {
      owner: `${hostname()}:${process.pid}`,
      ttl: "20s",
      wait: "1m",
      onEvent: ({ error }) => error && console.error(error.message),
      fence: false,
    }),
  };
  return clients;
}

export async function POST(_request: Request, { params }: { params: Promise<{ id: string }> }): Promise<Response> {
  const { id } = await params;
  const { redis, locks } = connect();
  const key = `summary:${id}`;
  const cached = await redis.get<string>(key);
  if (cached !== null) return Response.json({ summary: cached, made: false });
  try {
    // `after` keeps the function alive until the call and its cleanup have finished.
    return await locks.withOptions({ waitUntil: after }).request(key, async (lease) => {
      const meanwhile = await redis.get<string>(key);
      if (meanwhile !== null) return Response.json({ summary: meanwhile, made: false });
      const summary = await summarize(id, lease.signal);
      await redis.set(key, summary, { ex: 3600 });
      return Response.json({ summary, made: true });
    });
  } catch (error) {
    if (!isLockError(error, "TIMEOUT")) throw error;
    return Response.json({ error: "still being written" }, { status: 503, headers: { "retry-after": "5" } });
  }
}
