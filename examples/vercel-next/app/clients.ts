import { hostname } from "node:os";
import { Redis } from "@upstash/redis";
import { createLocks, type Locks } from "holdfast";
import { upstash } from "holdfast/upstash";

// Created on the first request, because `next build` also imports this file and
// may lack the environment variables.
let clients: { redis: Redis; locks: Locks } | undefined;
export function connect() {
  clients ??= {
    redis: Redis.fromEnv({ automaticDeserialization: false }),
    locks: createLocks(upstash.fromEnv(process.env), {
      owner: `${hostname()}:${process.pid}`,
      ttl: "20s",
      maxHold: "2m", // Aborts a model call that hangs.
      wait: "1m",
      onEvent: ({ error }) => error && console.error(error.message),
      fence: false,
    }),
  };
  return clients;
}
