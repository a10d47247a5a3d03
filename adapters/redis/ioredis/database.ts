// Keeps the locks in the client's database. It never chooses one, which would also move the application's own commands.

import { overtakenByReleaseError, type TokenRequests } from "../open-requests.ts";
import { type ConnectionState, connectionOptionsOf, type IoredisClient, isCluster } from "./client.ts";

/** Why Redis refused a socket's SELECT. All copies of holdfast read it, because only one watches the client. */
const REFUSED: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.refusedSelect");

/** Identifies the last SELECT that has timed out on a socket. All copies read this too. */
const TIMED_OUT: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.timedOutSelect");

interface Client extends IoredisClient, ConnectionState {
  stream: { [REFUSED]?: string; [TIMED_OUT]?: symbol; writable: boolean };
  disconnect(reconnect: boolean): void;
}

/**
 * If Redis refuses the SELECT of a new connection, ioredis carries on in database 0, where every lock looks free. This
 * wraps `select`, because an `error` listener would stop ioredis from logging unhandled errors.
 */
export function reconnectOnRefusedSelect(client: IoredisClient & ConnectionState): void {
  const prototype = Object.getPrototypeOf(client);
  if (!prototype?.select || Object.hasOwn(client, "select") || isCluster(client)) return;

  // The state of the connection on which a database was last selected. ioredis replaces it for each connection.
  let lastCondition = client.prevCondition ?? client.condition;

  function select(this: Client, ...args: unknown[]): Promise<unknown> {
    const isHandshake = this.status === "connect";
    // ioredis 5 only restores a `select()` once the new connection is ready.
    const isRestoring = args[0] === lastCondition?.select && args[0] !== this.condition?.select;
    if (!isHandshake) lastCondition = this.condition;

    const selected: Promise<unknown> = prototype.select.apply(this, args);
    // Only the application passes a callback.
    if (args.length > 1) return selected;
    return isHandshake || isRestoring ? watchSelect(this, selected) : selected;
  }
  Reflect.defineProperty(client, "select", { value: select, configurable: true, writable: true });
}

/** A client that can never select its database has always kept its locks in database 0, so it stays there. */
function watchSelect(client: Client, selected: Promise<unknown>): Promise<unknown> {
  const { stream } = client;
  const result = selected.catch((failure: Error) => {
    if (/^(BUSY|LOADING)/.test(failure.message)) dropConnection(client, failure);
    else if (/^Command timed out/.test(failure.message)) selectAgain(client, stream);
    else throw failure;

    // ioredis 5 does not handle a failure to restore. For any other refusal, that is the application's only warning.
    result.catch(() => {});
    throw failure;
  });
  return result;
}

function dropConnection(client: Client, refusal: Error): void {
  client.stream[REFUSED] = refusal.message;
  client.disconnect(true);
}

/**
 * After its `commandTimeout`, ioredis discards the response, which may be a refusal. Reconnecting instead would never
 * end on a link that takes that long to open.
 */
function selectAgain(client: Client, stream: Client["stream"]): void {
  stream[TIMED_OUT] = Symbol();
  // A later connection has its own SELECT.
  if (client.stream !== stream || !stream.writable) return;

  const selected: Promise<unknown> = Object.getPrototypeOf(client).select.call(client, client.condition?.select);
  watchSelect(client, selected).catch(() => {});
}

function lastTimeoutOf(client: Client): symbol | undefined {
  const timeout = client.stream?.[TIMED_OUT];
  return typeof timeout === "symbol" ? timeout : undefined;
}

/** Returns Redis's error, if the adapter has dropped the client's latest connection because of it. */
export function refusalOf(client: IoredisClient): string | undefined {
  const refusal = (client as Client).stream?.[REFUSED];
  return typeof refusal === "string" ? refusal : undefined;
}

/** Sends a command, and rejects if the client sent it behind a SELECT that was then refused. */
export function callInDatabase(
  client: IoredisClient & ConnectionState,
  command: [string],
  requests?: TokenRequests,
): Promise<unknown> {
  if (hasForgottenSelect(client)) return callAfterReconnect(client, command, requests);
  // A release has no `requests`. It cannot admit a second holder, and has to stay ahead of a `quit()`.
  if (requests && mayForgetSelect(client)) return callAfterReconnect(client, command, requests);

  const reply = client.call(...command);
  const needsSelect = client.condition?.select || connectionOptionsOf(client).db;
  if (!needsSelect) return reply;
  return checkSelect(client as Client, reply, () => callUnlessOvertaken(client, command, requests));
}

/** Responses arrive in order, so the outcome of every SELECT before this command is known by the time it has one. */
async function checkSelect(client: Client, reply: Promise<unknown>, repeat: () => Promise<unknown>): Promise<unknown> {
  const earlierTimeout = lastTimeoutOf(client);
  const result = await reply;
  if (refusalOf(client)) throw new Error("Redis was too busy to select the client's database");

  // If a SELECT has timed out since, the command may have run in either database. A repeat follows the new SELECT.
  const timeout = lastTimeoutOf(client);
  return timeout && timeout !== earlierTimeout ? repeat() : result;
}

function callUnlessOvertaken(client: IoredisClient, command: [string], requests?: TokenRequests): Promise<unknown> {
  if (requests?.isOvertaken) return Promise.reject(overtakenByReleaseError());
  return checkSelect(client as Client, client.call(...command), () => callUnlessOvertaken(client, command, requests));
}

/** Until a reconnection is complete, ioredis 5 and 6.0 forget a `select()`, and queue commands for the URL's database. */
function hasForgottenSelect({ condition, prevCondition }: ConnectionState): boolean {
  return typeof prevCondition?.select === "number" && prevCondition.select !== condition?.select;
}

/** Auto-pipelining queues a command a moment later, when the reconnection may have begun. */
function mayForgetSelect(client: IoredisClient & ConnectionState): boolean {
  if (!client.options?.enableAutoPipelining) return false;
  return hasForgottenSelect({
    prevCondition: client.prevCondition,
    condition: { select: connectionOptionsOf(client).db },
  });
}

async function callAfterReconnect(
  client: IoredisClient,
  command: [string],
  requests?: TokenRequests,
): Promise<unknown> {
  // This waits in the client's queue, and fails whenever the command would. PING would need another ACL permission.
  await client.call("eval", "return 1", "0");
  return callUnlessOvertaken(client, command, requests);
}
