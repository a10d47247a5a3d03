// node-redis writes its queue along with its handshake, and settles it before it reports the outcome. If Redis refuses
// the SELECT, those commands run in database 0, where every lock looks free.
import { AdapterError } from "../../../src/backend/adapter-error.ts";
import { Copies, type OnCopy } from "../../support/copies.ts";
import { nextTurn } from "../../support/timers.ts";
import { isSentinel, type NodeRedisClient, type NodeRedisSentinel, revealsPrimary, STRING_REPLIES } from "./client.ts";

// node-redis needs this global too. It is declared because Deno checks this file with the project's own types.
declare function setImmediate(callback: () => void): unknown;

interface Client extends NodeRedisClient {
  /** node-redis 4.0 lacks it. */
  isReady?: boolean;
  options?: { disableOfflineQueue?: boolean };
}

type Task = (client: Client) => Promise<unknown>;

interface Pool extends NodeRedisClient {
  execute(task: Task): Promise<unknown>;
}

interface Sentinel extends NodeRedisSentinel {
  /** Private to node-redis. It runs the task again after a failover or a dropped connection. */
  _execute(isReadonly: boolean, task: Task): Promise<unknown>;
}

/** What the sender has to know about a command. */
export interface CommandContext {
  isRelease: boolean;
  onCopy?: OnCopy | undefined;
}

type Send = (args: string[], context: CommandContext) => Promise<unknown>;

/** Returns a function that sends a command, and rejects if it followed a handshake that failed. */
export function createCheckedSender(client: NodeRedisClient | NodeRedisSentinel): Send {
  if (isSentinel(client)) return createSentinelSender(client as Sentinel);
  if (isPool(client)) return createPoolSender(client);
  return (args, context) => sendChecked(client, () => client.sendCommand(args, STRING_REPLIES), context);
}

/** Only `execute` reveals a command's client, but calling it directly would skip the pool's command options. */
function createPoolSender(pool: Pool): Send {
  return (args, context) => {
    // The pool only keeps that client reserved for an instance of the global `Promise`, which may have been replaced.
    const execute: Pool["execute"] = (task) =>
      pool.execute((pooled) => Promise.resolve(sendChecked(pooled, task, context)));
    // A proxy could forward an assignment to the pool itself.
    const checkedPool: Pool = Object.create(pool, { execute: { value: execute } });
    return checkedPool.sendCommand(args, STRING_REPLIES);
  };
}

/** Does the same as for a pool, unless an application's wrapper hides the private method. */
function createSentinelSender(sentinel: Sentinel): Send {
  if (!revealsPrimary(sentinel)) return (args) => sentinel.sendCommand(false, args, STRING_REPLIES);

  return (args, { isRelease, onCopy }) => {
    const copies = onCopy && new Copies(onCopy);
    async function runOnPrimary(primary: Client, task: Task): Promise<unknown> {
      try {
        return await sendChecked(primary, task, { isRelease, onCopy: copies?.onCopy });
      } catch (error) {
        if (/^READONLY/.test(Object(error).message)) copies?.onRefusal();
        throw error;
      }
    }

    const execute: Sentinel["_execute"] = (isReadonly, task) =>
      sentinel._execute(isReadonly, (primary) => runOnPrimary(primary, task));
    const checkedSentinel: Sentinel = Object.create(sentinel, { _execute: { value: execute } });
    return checkedSentinel.sendCommand(false, args, STRING_REPLIES);
  };
}

/** Through `_self`, an object derived from a pool reaches its private fields. An application's wrapper lacks that. */
function isPool(client: NodeRedisClient): client is Pool {
  return "totalClients" in client && "_self" in client;
}

function sendChecked(client: Client, task: Task, context: CommandContext): Promise<unknown> {
  // Early releases of version 4, which has no `_self`, queue a command despite that option.
  const isRejectedUnsent = client.isReady === false && "_self" in client && client.options?.disableOfflineQueue;
  if (isRejectedUnsent) return checkHandshake(client, task(client), { isRelease: context.isRelease });

  context.onCopy?.();
  return checkHandshake(client, task(client), context);
}

async function checkHandshake(
  client: Client,
  reply: Promise<unknown>,
  { isRelease, onCopy }: CommandContext,
): Promise<unknown> {
  let result: unknown;
  try {
    result = await reply;
  } catch (error) {
    // The caller may get the error of a handshake, which would pass for a refusal of the only copy.
    if (client.isReady === false) onCopy?.();
    throw error;
  } finally {
    // An error waits too, or the backlog would mistake it for the handshake's and fail the calls for other locks.
    if (client.isReady === false) await nextTurn();
  }

  // A test double may have only one of the two.
  if (client.isReady !== false || client.isOpen === undefined) return result;
  // A client that has given up looks like one whose `close()` has delivered this command. A release grants nothing.
  if (!client.isOpen && isRelease) {
    // It may have run in database 0, where a missing lock proves nothing.
    onCopy?.();
    return result;
  }

  // In workerd, or with a replaced `Promise`, the client can need longer than that turn to report a good handshake.
  await waitForImmediate();
  if (!client.isReady) throw failedHandshakeError();
  return result;
}

/** A timer would admit a second holder, because the client's next connection can be ready by the time it fires. */
function waitForImmediate(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function failedHandshakeError(): Error {
  return new AdapterError("the client's handshake failed, or it was closed", {
    hint: 'Check its "error" events for the reason',
  });
}
