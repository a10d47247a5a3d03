// Keeps the locks in the client's database. It never chooses one, which would also move the application's own commands.

import type { Command } from "../../support/command.ts";
import { permanentError, setupError } from "../../support/errors.ts";
import { overtakenByReleaseError } from "../../support/open-requests.ts";
import { showsMissingLock } from "../missing-lock.ts";
import { type ConnectionState, connectionOptionsOf, type IoredisClient, isCluster } from "./client.ts";

/** Why Redis refused a socket's SELECT. All copies of holdfast read it, because only one watches the client. */
const REFUSED: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.refusedSelect");

/** Why a socket that stays open is in the wrong database. All copies read this too. */
const DENIED: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.deniedSelect");

const DENIED_HINT = "Check the database number and that this user has +select, and then reconnect the client";

/** Identifies the last SELECT that has timed out on a socket. All copies read this too. */
const TIMED_OUT: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.timedOutSelect");

interface Socket {
  [REFUSED]?: string;
  [DENIED]?: string;
  [TIMED_OUT]?: symbol;
  writable: boolean;
}

interface Client extends IoredisClient, ConnectionState {
  stream: Socket;
  disconnect(reconnect: boolean): void;
  once(event: "ready", listener: () => void): unknown;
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
    return isHandshake || isRestoring ? watchSelect(this, selected, args[0]) : selected;
  }
  Reflect.defineProperty(client, "select", { value: select, configurable: true, writable: true });
}

/** A lasting refusal only fails the locks, because reconnecting would end the application's own use of the client. */
function watchSelect(client: Client, selected: Promise<unknown>, database: unknown): Promise<unknown> {
  const { stream } = client;
  const result = selected.catch((failure: Error) => {
    if (/^(BUSY|LOADING)/.test(failure.message)) dropConnection(client, failure);
    else if (/^Command timed out/.test(failure.message)) onSelectTimeout(client, stream, database);
    else {
      if (failure.name === "ReplyError") client.stream[DENIED] = failure.message;
      throw failure;
    }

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
function onSelectTimeout(client: Client, stream: Socket, database: unknown): void {
  stream[TIMED_OUT] = Symbol();

  if (client.stream === stream && stream.writable) selectAgain(client);
  // Every connection selects the URL's database by itself.
  else if (database !== (connectionOptionsOf(client).db ?? 0)) selectOnLaterConnection(client);
}

/** ioredis 5 restores a `select()` by resending the command that has timed out, and discards that response too. */
function selectOnLaterConnection(client: Client): void {
  if (client.status === "ready" && client.stream.writable) selectAgain(client);
  else client.once("ready", () => selectAgain(client));
}

function selectAgain(client: Client): void {
  client.stream[TIMED_OUT] = Symbol();

  const database = client.condition?.select;
  const selected: Promise<unknown> = Object.getPrototypeOf(client).select.call(client, database);
  watchSelect(client, selected, database).catch(() => {});
}

function lastTimeoutOf(stream: Socket | undefined): symbol | undefined {
  const timeout = stream?.[TIMED_OUT];
  return typeof timeout === "symbol" ? timeout : undefined;
}

/** Returns Redis's error, if the adapter has dropped the client's latest connection because of it. */
export function refusalOf(client: IoredisClient): string | undefined {
  const refusal = (client as Client).stream?.[REFUSED];
  return typeof refusal === "string" ? refusal : undefined;
}

/** Says why the client's latest connection is in the wrong database, if it is. */
function denialOf(client: IoredisClient): string | undefined {
  const denial = (client as Client).stream?.[DENIED];
  return typeof denial === "string" ? `the client could not select its database: ${denial}` : undefined;
}

/** Sends a command, and rejects if the client sent it behind a SELECT that was then refused. */
export function callInDatabase(client: IoredisClient & ConnectionState, command: Command): Promise<unknown> {
  const { kind } = command;
  // A release is still sent, because it removes what its token has acquired in the wrong database. A read is harmless.
  const denial = kind === "request" && client.status === "ready" && denialOf(client);
  if (denial) return Promise.reject(setupError(denial, DENIED_HINT));

  if (hasForgottenSelect(client)) return callAfterReconnect(client, command);
  if (!mayForgetSelect(client)) return callNow(client, command);
  if (kind !== "release") return callAfterReconnect(client, command);

  // A release has to stay ahead of a `quit()`, so it may run in the URL's database first.
  return callNow(client, command).then((reply) =>
    showsMissingLock(reply) ? callAfterReconnect(client, command) : reply,
  );
}

function callNow(client: IoredisClient & ConnectionState, command: Command): Promise<unknown> {
  const reply = client.call(...(command.words as [string]));
  const needsSelect = client.condition?.select || connectionOptionsOf(client).db;
  if (!needsSelect) return reply;
  return checkSelect(client as Client, reply, () => callUnlessOvertaken(client, command));
}

/** Responses arrive in order, so the outcome of every SELECT before this command is known by the time it has one. */
async function checkSelect(client: Client, reply: Promise<unknown>, repeat: () => Promise<unknown>): Promise<unknown> {
  const { stream } = client;
  const earlierTimeout = lastTimeoutOf(stream);
  const result = await reply;
  if (refusalOf(client)) throw new Error("Redis was too busy to select the client's database");

  const denial = denialOf(client);
  if (denial) throw permanentError(denial, DENIED_HINT);

  // If a SELECT has timed out since, the command may have run in either database. A repeat follows the new SELECT.
  const timeouts = [lastTimeoutOf(stream), lastTimeoutOf(client.stream)];
  return timeouts.some((timeout) => timeout && timeout !== earlierTimeout) ? repeat() : result;
}

function callUnlessOvertaken(client: IoredisClient, command: Command): Promise<unknown> {
  if (command.requests?.isOvertaken) return Promise.reject(overtakenByReleaseError());

  const reply = client.call(...(command.words as [string]));
  return checkSelect(client as Client, reply, () => callUnlessOvertaken(client, command));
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

async function callAfterReconnect(client: IoredisClient, command: Command): Promise<unknown> {
  // This waits in the client's queue, and fails whenever the command would. PING would need another ACL permission.
  await client.call("eval", "return 1", "0");
  return callUnlessOvertaken(client, command);
}
