// node-redis writes its queue along with its handshake, and settles it before it reports the outcome. If Redis refuses
// the SELECT, those commands run in database 0, where every lock looks free.
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { nextTurn } from "../../support/timers.ts";
import { type NodeRedisClient, STRING_REPLIES } from "./client.ts";

// node-redis needs this global too. It is declared because Deno checks this file with the project's own types.
declare function setImmediate(callback: () => void): unknown;

interface Client extends NodeRedisClient {
  /** node-redis 4.0 lacks it. */
  isReady?: boolean;
}

interface Pool extends NodeRedisClient {
  execute(task: (client: Client) => Promise<unknown>): Promise<unknown>;
}

/** Returns a function that sends a command, and rejects if it followed a handshake that failed. */
export function createCheckedSender(client: NodeRedisClient): (args: string[]) => Promise<unknown> {
  if (!isPool(client)) return (args) => checkHandshake(client, client.sendCommand(args, STRING_REPLIES));

  // Only `execute` reveals a command's client, but calling it directly would skip the pool's command options.
  // The pool only keeps that client reserved for an instance of the global `Promise`, which may have been replaced.
  const execute: Pool["execute"] = (task) =>
    client.execute((pooled) => Promise.resolve(checkHandshake(pooled, task(pooled))));
  // A proxy could forward an assignment to the pool itself.
  const checkedPool: Pool = Object.create(client, { execute: { value: execute } });
  return (args) => checkedPool.sendCommand(args, STRING_REPLIES);
}

/** Through `_self`, an object derived from a pool reaches its private fields. An application's wrapper lacks that. */
function isPool(client: NodeRedisClient): client is Pool {
  return "totalClients" in client && "_self" in client;
}

function isConnecting(client: Client): boolean {
  return client.isReady === false && client.isOpen === true;
}

async function checkHandshake(client: Client, reply: Promise<unknown>): Promise<unknown> {
  let result: unknown;
  try {
    result = await reply;
  } finally {
    // An error waits too, or the backlog would mistake it for the handshake's and fail the calls for other locks.
    if (client.isReady === false) await nextTurn();
  }

  if (!isConnecting(client)) return result;

  // In workerd, or with a replaced `Promise`, the client can need longer than that turn to report a good handshake.
  await waitForImmediate();
  // A client that has given up in the meantime is no longer connecting either.
  if (!client.isReady) throw failedHandshakeError();
  return result;
}

/** A timer would admit a second holder, because the client's next connection can be ready by the time it fires. */
function waitForImmediate(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function failedHandshakeError(): Error {
  return new AdapterError("the client's handshake failed", { hint: 'Check its "error" events for the reason' });
}
