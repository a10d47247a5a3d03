// node-redis writes its queue along with its handshake, and settles it before it reports the outcome. If Redis refuses
// the SELECT, those commands run in database 0, where every lock looks free.
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import type { CommandKind, SendCommand } from "../../support/command.ts";
import { nextTurn } from "../../support/timers.ts";
import { showsMissingLock } from "../missing-lock.ts";
import { getNodeGlobal } from "../node-globals.ts";
import { isSentinel, type NodeRedisClient, type NodeRedisSentinel, STRING_REPLIES } from "./client.ts";

interface Client extends NodeRedisClient {
  /** A wrapper or a test double may lack it. */
  isReady?: boolean;
}

type Task = (client: Client) => Promise<unknown>;

interface Pool extends NodeRedisClient {
  execute(task: Task): Promise<unknown>;
}

interface Sentinel extends NodeRedisSentinel {
  /** Private to node-redis. It runs the task again after a failover or a dropped connection. */
  _execute(isReadonly: boolean, task: Task): Promise<unknown>;
}

/** Returns a function that sends a command, and rejects if it followed a handshake that failed. */
export function createCheckedSender(client: NodeRedisClient | NodeRedisSentinel): SendCommand {
  if (isSentinel(client)) return createSentinelSender(client as Sentinel);
  if (isPool(client)) return createPoolSender(client);
  return ({ words, kind }) => checkHandshake(client, client.sendCommand(words, STRING_REPLIES), kind);
}

/** Only `execute` reveals a command's client, but calling it directly would skip the pool's command options. */
function createPoolSender(pool: Pool): SendCommand {
  return ({ words, kind }) => {
    // The pool only keeps that client reserved for an instance of the global `Promise`, which may have been replaced.
    const execute: Pool["execute"] = (task) =>
      pool.execute((pooled) => Promise.resolve(checkHandshake(pooled, task(pooled), kind)));
    // A proxy could forward an assignment to the pool itself.
    const checkedPool: Pool = Object.create(pool, { execute: { value: execute } });
    return checkedPool.sendCommand(words, STRING_REPLIES);
  };
}

/** Does the same as for a pool, unless an application's wrapper hides the private members. */
function createSentinelSender(sentinel: Sentinel): SendCommand {
  const revealsPrimary = "_execute" in sentinel && "_self" in sentinel;
  if (!revealsPrimary) return ({ words }) => sentinel.sendCommand(false, words, STRING_REPLIES);

  return ({ words, kind }) => {
    const execute: Sentinel["_execute"] = (isReadonly, task) =>
      sentinel._execute(isReadonly, async (primary) => checkHandshake(primary, task(primary), kind));
    const checkedSentinel: Sentinel = Object.create(sentinel, { _execute: { value: execute } });
    return checkedSentinel.sendCommand(false, words, STRING_REPLIES);
  };
}

/** Through `_self`, an object derived from a pool reaches its private fields. An application's wrapper lacks that. */
function isPool(client: NodeRedisClient): client is Pool {
  return "totalClients" in client && "_self" in client;
}

async function checkHandshake(client: Client, reply: Promise<unknown>, kind: CommandKind): Promise<unknown> {
  let result: unknown;
  try {
    result = await reply;
  } finally {
    // An error waits too, or the backlog would mistake it for the handshake's and fail the calls for other locks.
    if (client.isReady === false) await nextTurn();
  }

  // A test double may have only one of the two.
  if (client.isReady !== false || client.isOpen === undefined) return result;
  // A client that has given up looks like one whose `close()` has delivered this command. A release grants nothing.
  const isHarmless = kind === "release" && !showsMissingLock(result);
  if (!client.isOpen && isHarmless) return result;

  // In workerd, or with a replaced `Promise`, the client can need longer than that turn to report a good handshake.
  await waitForImmediate();
  if (!client.isReady) throw failedHandshakeError();
  return result;
}

/** A timer would admit a second holder, because the client's next connection can be ready by the time it fires. */
function waitForImmediate(): Promise<void> {
  return new Promise((resolve) => getNodeGlobal("setImmediate", "node:timers")(resolve));
}

function failedHandshakeError(): Error {
  return new AdapterError("the client's handshake failed, or it was closed", {
    hint: 'Check its "error" events for the reason',
  });
}
